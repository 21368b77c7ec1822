using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Sentry.Settings;

/// <summary>Follows a script's control flow to find the <c>sentryctl set</c> commands it would run. It executes nothing.</summary>
/// <remarks>Methods return a command's success, or null where that is known only at run time.</remarks>
internal sealed partial class ScriptFlow
{
    private readonly SourceText source;
    private readonly ShellBudget budget;
    private readonly ShellConditions conditions;
    private readonly Dictionary<string, ShellNode.Function> functions = [];
    private readonly HashSet<string> called = [];
    private HashSet<string> locals = [];
    private int branch;
    private int branchCount;

    /// <summary>The exit, return, break or continue in progress.</summary>
    private string? jump;

    private ScriptFlow(ShellWord script, ShellBudget budget)
    {
        source = script.Source;
        this.budget = budget;
        Trace = new ScriptTrace(script, budget);
        Scope = new ShellScope(source, budget, inner => Subshell(() => RunText(inner)));
        conditions = new ShellConditions(Scope, Trace, budget);
    }

    public ScriptTrace Trace { get; }

    public ShellScope Scope { get; }

    /// <summary>Follows the script; one that branches on the host name is followed once for each host it names.</summary>
    /// <exception cref="InvalidDataException">It exceeds <see cref="ShellBudget.Limits"/>.</exception>
    public static ScriptFlow Follow(SourceText source)
    {
        var (script, budget) = (ShellText.Decode(source), new ShellBudget());
        var flow = new ScriptFlow(script, budget);
        flow.RunScript(script, host: null);
        if (flow.conditions.Hosts.DistinctBy(host => HostName.FirstLabel(host.Text)).ToList() is [_, ..] hosts)
        {
            flow = new ScriptFlow(script, budget);
            hosts.ForEach(host => flow.RunScript(script, host));
            if (hosts is [var only])
            {
                flow.Trace.Note(
                    only.At,
                    TopologyProblemCode.Assumed,
                    $"read the script as if it ran on {only.Text}",
                    "a branch for each node",
                    "check the result"
                );
            }
        }

        foreach (var unused in flow.functions.Values.Where(function => !flow.called.Contains(function.Name)))
        {
            flow.Trace.Explain(
                [unused],
                $"no imported line calls the function {Spelling.Shown(unused.Name)}",
                ShellConditions.IsStop(unused.Name)
            );
        }

        flow.Trace.Finish();
        return flow;
    }

    // Service scripts leave calling start() to their framework or to "$1".
    private void RunScript(ShellWord script, ShellWord? host) =>
        Subshell(
            () =>
            {
                var before = Trace.Calls.Count;
                RunText(script);
                jump = null;
                return Trace.Calls.Count == before && functions.TryGetValue("start", out var start)
                    ? Call(start, [])
                    : null;
            },
            host
        );

    private bool? RunText(ShellWord text)
    {
        budget.Spend(text.Text.Length);
        var tokens = new ShellText(text, budget, Trace.Problems).Tokens();
        tokens.FindAll(token => token.IsComment).ForEach(comment => Trace.Dismiss(comment.Raw));
        return RunList(new ShellParser(tokens, budget).ReadList());
    }

    private bool? RunList(List<ShellNode> nodes)
    {
        bool? status = true;
        foreach (var node in nodes)
        {
            if (jump is not null)
            {
                Trace.Explain([node], $"it comes after {jump}");
                continue;
            }

            status = node.Operator switch
            {
                "&&" => status & RunIf(status, [node]),
                "||" => status | RunIf(!status, [node]),
                _ => budget.Nested(() => Run(node)),
            };
        }

        return status;
    }

    private bool? RunIf(bool? condition, List<ShellNode> body)
    {
        if (condition == false)
        {
            Trace.Explain(
                body,
                Scope.Host is null ? "its condition is false" : "its condition holds for no host that the script names",
                Scope.Host is null
            );
            return null;
        }

        budget.Spend(body.Count);
        body = body is [var first, .. var rest] ? [first with { Operator = null }, .. rest] : body;
        if (condition == true)
        {
            return RunList(body);
        }

        var (outer, before, outerJump) = (branch, Scope.Variables, jump);
        branch = ++branchCount;
        RunList(body);
        (branch, jump) = (outer, outerJump);
        Scope.ForgetChanges(before);
        return null;
    }

    private bool? Run(ShellNode node)
    {
        switch (node)
        {
            case ShellNode.Command command:
                return RunCommand(command);
            case ShellNode.Not not:
                return !RunList([not.Body]);
            case ShellNode.Group group:
                return group.IsSubshell ? Subshell(() => RunList(group.Body)) : RunList(group.Body);
            case ShellNode.Comment comment:
                Trace.AddHeading(comment.Text);
                break;
            case ShellNode.Label label:
                Trace.AddHeading(label.Name);
                break;
            case ShellNode.Function function:
                functions[function.Name] = function;
                break;
            case ShellNode.If choice:
                var condition = RunList(choice.Condition);
                RunIf(condition, choice.Then);
                RunIf(!condition, choice.Else);
                break;
            case ShellNode.While loop:
                RunList(loop.Condition);
                RunUnknownLoop(loop.Body);
                break;
            case ShellNode.For loop:
                RunFor(loop);
                break;
            case ShellNode.Case choice:
                RunCase(choice);
                break;
        }

        return null;
    }

    // A second round exposes values that change from round to round.
    private void RunUnknownLoop(List<ShellNode> body)
    {
        var before = Scope.Variables;
        RunIf(null, body);
        if (before != Scope.Variables)
        {
            RunIf(null, body);
        }
    }

    private void RunFor(ShellNode.For loop)
    {
        if (conditions.Items(loop) is not { } items)
        {
            Forget([loop.Variable.Raw], "is set by a loop over computed values");
            RunUnknownLoop(loop.Body);
            return;
        }

        foreach (var item in items.TakeWhile(_ => jump is null))
        {
            Scope.Variables = Scope.Variables.SetItem(loop.Variable.Text, item);
            RunList(loop.Body);
            jump = jump == "continue" ? null : jump;
        }

        jump = jump == "break" ? null : jump;
    }

    private void RunCase(ShellNode.Case choice)
    {
        var chosen = conditions.Choose(choice);
        foreach (var (index, (patterns, body)) in choice.Branches.Index())
        {
            var label = string.Join('|', patterns.Select(pattern => pattern.Text));
            if (chosen?.Index == index || (chosen is null && !ShellConditions.IsStop(label)))
            {
                RunIf(chosen is null ? null : true, body);
            }
            else
            {
                Trace.Explain(
                    body,
                    $"the case branch {Spelling.Shown(label)} is not taken",
                    ShellConditions.IsAction(chosen?.Value ?? label)
                );
            }
        }
    }

    private bool? RunCommand(ShellNode.Command command)
    {
        var tokens = command.Words;
        if (
            tokens.TrueForAll(IsAssignment)
            || tokens[0].Text is "export" or "local" or "readonly" or "declare" or "typeset"
        )
        {
            locals.UnionWith(
                tokens is [{ Text: "local" or "declare" }, ..] ? tokens.Select(token => token.Text.Split('=')[0]) : []
            );
            tokens.FindAll(IsAssignment).ForEach(Scope.Assign);
            return tokens.Count == 0 || tokens.Exists(token => token.Text.AsSpan().ContainsAny('(', '`')) ? null : true;
        }

        if (tokens[0].Text is ['(', ..] or "let")
        {
            Forget(tokens.Select(token => token.Raw), "is set by arithmetic");
            return null;
        }

        var words = tokens
            .SkipWhile((token, at) => IsAssignment(token) && tokens[at + 1].Text != "set")
            .SelectMany(Scope.Fields)
            .ToList();
        var input = command.Input is null ? null : Scope.Expand(command.Input);
        var invocation = ShellInvocation.Of(words);
        Scope.Host = invocation.PromptHost ?? Scope.Host;
        return invocation.Program != "sentryctl" && functions.TryGetValue(invocation.Program, out var function)
            ? Call(function, invocation.Words[1..])
            : Invoke(invocation, input, command.IsCaptured);
    }

    private bool? Invoke(ShellInvocation invocation, ShellWord? input, bool isCaptured)
    {
        var words = invocation.Words;
        switch (invocation.Program)
        {
            case "[" or "[[" or "test":
                return conditions.Test(words);
            case "true" or "false" or "cd" or "sleep":
                return invocation.Program != "false";
            case "exit" or "return" or "break" or "continue" when invocation.PromptHost is null:
                jump = invocation.Program;
                return null;
            case "shift":
                Scope.Arguments = (words.ElementAtOrDefault(1)?.Text ?? "1") is [>= '0' and <= '9' and var count]
                    ? Scope.Arguments?.Skip(count - '0').ToList()
                    : null;
                return null;
            case "read" or "unset" or "getopts" or "mapfile":
                Forget(words.Skip(1).Where(word => !word.Text.StartsWith('-')), $"is changed by {invocation.Program}");
                return null;
            case "printf" when words is [_, { Text: "-v" }, var name, ..]:
                Forget([name], "is set by printf");
                return null;
            case "." or "source":
                Trace.Note(
                    words[0].At,
                    TopologyProblemCode.Ignored,
                    "sourced files are not read",
                    "all settings in the imported script",
                    "if it sets values for sentryctl, paste it here"
                );
                return null;
            case "eval":
                return RunText(ShellWord.Join(source, words.Skip(1)));
            case "ssh" when invocation.Ssh() is ({ } host, var remote):
                return Subshell(() => budget.Nested(() => RunRemote(remote, input)), host);
            case var _ when invocation.IsShell && (invocation.InlineScript ?? input) is { } script:
                return Subshell(() =>
                {
                    Scope.Arguments = null;
                    return RunText(script);
                });
            default:
                return RunProgram(invocation, input, isCaptured);
        }
    }

    private bool? RunRemote(List<ShellWord> words, ShellWord? input)
    {
        (Scope.Variables, Scope.Arguments) = (Scope.Variables.Clear(), null);
        var invocation = ShellInvocation.Of(input is null ? words : [.. words.SelectMany(word => word.Split(' '))]);
        return words.Count == 0 && input is not null ? RunText(input)
            : input is not null || invocation.SetIndex >= 0 ? Invoke(invocation, input, isCaptured: true)
            : RunText(ShellWord.Join(source, words));
    }

    private bool? RunProgram(ShellInvocation invocation, ShellWord? input, bool isCaptured)
    {
        var words = invocation.Words;
        var program =
            words is [var first, ..] && Scope.CauseOf(first) is { } unknown
                ? unknown
                : Spelling.Shown(invocation.Program);
        if (invocation is { OnlyPrints: false, IsFanOut: false, SetIndex: >= 0 and var at })
        {
            if (at > 0)
            {
                Trace.Note(
                    words[0].At,
                    TopologyProblemCode.Assumed,
                    $"assumed that {program} runs sentryctl on this node",
                    "sudo, sh -c or ssh",
                    "remove the wrapper, or use ssh HOST"
                );
            }

            Trace.Add(new ScriptCall(words[at..], Scope.Host, branch));
            return true;
        }

        if (invocation.Program == "sentryctl" && words.Count > 1 && Scope.CauseOf(words[1]) is { } cause)
        {
            Trace.Note(
                words[0].At,
                TopologyProblemCode.NotImported,
                $"skipped this sentryctl command: it depends on {cause}",
                "sentryctl set MODULE",
                "write the command out"
            );
        }

        var reason =
            invocation.IsFanOut ? $"the hosts of {program} are not known"
            : !invocation.OnlyPrints ? $"it is text passed to {program}"
            : isCaptured ? "it is written to a file or pipe"
            : "it is only printed";
        Trace.Explain(input is null ? words : words.Append(input), reason, invocation.OnlyPrints && !isCaptured);
        return null;
    }

    private bool? Call(ShellNode.Function function, List<ShellWord> arguments)
    {
        called.Add(function.Name);
        var (variables, outerArguments, outerLocals, branchesBefore) = (
            Scope.Variables,
            Scope.Arguments,
            locals,
            branchCount
        );
        (Scope.Arguments, locals) = (arguments, []);
        var status = RunList([function.Body]);
        Scope.Variables = Scope
            .Variables.RemoveRange(locals)
            .SetItems(locals.Where(variables.ContainsKey).Select(name => KeyValuePair.Create(name, variables[name])));
        (Scope.Arguments, locals) = (outerArguments, outerLocals);

        // An undecided branch may have returned early.
        var isCertain = branchCount == branchesBefore;
        jump = jump == "exit" && isCertain ? jump : null;
        return isCertain ? status : null;
    }

    private bool? Subshell(Func<bool?> run, ShellWord? host = null)
    {
        var outer = (Scope.Variables, Scope.Arguments, Scope.Host, jump);
        Scope.Host = host ?? Scope.Host;
        var status = run();
        (Scope.Variables, Scope.Arguments, Scope.Host, jump) = outer;
        return status;
    }

    private void Forget(IEnumerable<ShellWord> words, string how)
    {
        foreach (var word in words)
        {
            budget.Spend(word.Text.Length);
            foreach (var name in Identifier().EnumerateMatches(word.Text))
            {
                var variable = word.Part(name.Index..(name.Index + name.Length));
                Scope.Forget(variable.Text, variable, how);
            }
        }
    }

    private static bool IsAssignment(ShellToken token) => Assignment().IsMatch(token.Text);

    [GeneratedRegex(@"^[A-Za-z_]\w*\+?=")]
    private static partial Regex Assignment();

    [GeneratedRegex(@"[A-Za-z_]\w*")]
    private static partial Regex Identifier();
}
