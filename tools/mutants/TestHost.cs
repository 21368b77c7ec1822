using System.Globalization;
using System.Reflection;

namespace ClusterRas.Mutants;

/// <summary>Runs a test program's tests in this process, for one change after the other: starting it and compiling it to machine code takes
/// longer than most changes live.</summary>
/// <remarks>Knows tests by the names of their attributes, and of data only what is written beside them (<c>InlineData</c>). The first run, of the sound
/// sources, tells how long each test takes and which members it reaches.</remarks>
internal sealed class TestHost
{
    /// <summary>First argument of the process that is one; then its tests, and the changed assembly.</summary>
    public const string Verb = "--host";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(500);

    private readonly TextWriter answers = Console.Out;
    private readonly Test[] tests;
    private readonly Type chooser;
    private readonly string notes;

    private TestHost(string program, string project)
    {
        chooser = Assembly.LoadFrom(project).GetType(Schemata.ChooserName, throwOnError: true)!;
        tests =
        [
            .. Assembly
                .LoadFrom(program)
                .GetTypes()
                .Where(type => !type.IsAbstract)
                .SelectMany(type => type.GetMethods())
                .SelectMany(Test.Of),
        ];
        notes = Path.ChangeExtension(program, ".notes");
        foreach (var (test, note) in tests.Zip(File.Exists(notes) ? File.ReadLines(notes) : []))
        {
            test.Note = note;
        }
    }

    private bool[] Reached => (bool[])chooser.GetField("Reached")!.GetValue(null)!;

    /// <summary>For each line of the input, a change and its place, writes one with what was noticed; empty: nothing.</summary>
    public static void Serve(string program, string project)
    {
        var host = new TestHost(program, project);
        Console.SetOut(TextWriter.Null);
        while (Console.ReadLine()?.Split(' ') is [var number, var place])
        {
            host.Tell(host.Try(Parse(number), Parse(place)));
        }

        static int Parse(string text) => int.Parse(text, CultureInfo.InvariantCulture);
    }

    /// <returns>The first test that fails, and why; null: none does.</returns>
    private string? Try(int number, int place)
    {
        Set("Number", number);
        foreach (var test in tests.Where(test => test.Reaches(place)).OrderBy(test => test.Price).ToArray())
        {
            Array.Clear(Reached);
            var began = Environment.CpuUsage.TotalTime;
            var failure = Run(test);
            if (failure is not null)
            {
                test.Kills++;
                return $"{test.Name}: {failure}";
            }

            if (number == 0)
            {
                test.Took = Environment.CpuUsage.TotalTime - began;
                test.Reached = [.. Reached.Index().Where(place => place.Item).Select(place => place.Index)];
            }
        }

        if (number == 0)
        {
            File.WriteAllLines(notes, tests.Select(test => test.Note));
        }

        return null;
    }

    private void Tell(string? story)
    {
        answers.WriteLine(story);
        answers.Flush();
    }

    private string? Run(Test test)
    {
        // By the processor's time: others may need it, too.
        var end =
            Environment.CpuUsage.TotalTime + (test.Took is { } took ? (took * 10) + Patience : TimeSpan.FromHours(1));
        Set("IsOver", false);
        using var watch = new Timer(_ => Look(), null, LookEvery, LookEvery);
        try
        {
            test.Method.Invoke(Activator.CreateInstance(test.Method.ReflectedType!), test.Arguments);
            return null;
        }
        catch (TargetInvocationException failure)
        {
            var reason = (failure.InnerException ?? failure).Message.ReplaceLineEndings(" ");
            return reason[..Math.Min(reason.Length, 100)];
        }

        void Look()
        {
            var late = Environment.CpuUsage.TotalTime - end;
            Set("IsOver", late > TimeSpan.Zero);
            if (late > Patience)
            {
                // It goes round in circles without asking anybody: another process goes on.
                Tell($"{test.Name}: it hangs");
                Environment.Exit(1);
            }
        }
    }

    private void Set(string field, object value) => chooser.GetField(field)!.SetValue(null, value);

    private sealed record Test(string Name, MethodInfo Method, object?[] Arguments)
    {
        /// <summary>Of the processor's time; null: not known yet.</summary>
        public TimeSpan? Took { get; set; }

        /// <summary>Places of changes that it comes by; null: not known yet.</summary>
        public HashSet<int>? Reached { get; set; }

        public int Kills { get; set; }

        /// <summary>The quick ones first, and those that notice much.</summary>
        public TimeSpan Price => (Took ?? TimeSpan.Zero) / (1 + Kills);

        /// <summary>What the next process is to know of it.</summary>
        public string Note
        {
            get => $"{Took!.Value.Ticks} {string.Join(' ', Reached!)}";
            set
            {
                var numbers = value.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(long.Parse).ToArray();
                (Took, Reached) = (new TimeSpan(numbers[0]), [.. numbers.Skip(1).Select(place => (int)place)]);
            }
        }

        /// <param name="place">0: of a change apart from all others, of which nothing is known.</param>
        public bool Reaches(int place) => place == 0 || Reached is null || Reached.Contains(place);

        public static IEnumerable<Test> Of(MethodInfo method)
        {
            var attributes = method.GetCustomAttributes(inherit: false);
            return attributes.Any(attribute => attribute.GetType().Name is "FactAttribute" or "TheoryAttribute")
                ? attributes
                    .Where(attribute => attribute.GetType().Name == "InlineDataAttribute")
                    .Select(data => (object?[])data.GetType().GetProperty("Data")!.GetValue(data)!)
                    .DefaultIfEmpty([])
                    .Select(data => new Test(
                        $"{method.ReflectedType!.Name}.{method.Name}({string.Join(", ", data)})",
                        method,
                        Fit(data, method.GetParameters())
                    ))
                : [];
        }

        private static object?[] Fit(object?[] data, ParameterInfo[] wanted) =>
            [.. data.Zip(wanted, (value, parameter) => Fit(value, parameter.ParameterType))];

        private static object? Fit(object? value, Type wanted)
        {
            var type = Nullable.GetUnderlyingType(wanted) ?? wanted;
            return value is IConvertible && type.IsPrimitive
                ? Convert.ChangeType(value, type, CultureInfo.InvariantCulture)
                : value;
        }
    }
}
