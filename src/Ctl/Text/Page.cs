using Spectre.Console;

namespace ClusterRas.Ctl.Text;

/// <summary>Where answers for people are written. Without colours, as in a pipe, no line is cut or wrapped.</summary>
internal sealed class Page(TextWriter output, bool hasColour = false, int widthColumns = 0)
{
    public static Page On(Surroundings surroundings) =>
        new(surroundings.Out, surroundings.HasColour, surroundings.WidthColumns);

    /// <summary>One line; empty: a gap. The terminal wraps a long one, so that it can be copied.</summary>
    public void Line(string text = "", Tone tone = Tone.Plain) =>
        output.WriteLine(hasColour ? Coloured(text, tone) : text);

    public void Table(Sheet sheet)
    {
        var table = new Table { Border = TableBorder.None, ShowHeaders = true };
        foreach (var heading in sheet.Headings)
        {
            table.AddColumn(new TableColumn(Styled(heading, new(decoration: Decoration.Bold))).Padding(0, 0, 2, 0));
        }

        foreach (var row in sheet.Rows)
        {
            table.AddRow(row.Select(cell => Styled(cell.Text, StyleOf(cell.Tone))));
        }

        using var text = new StringWriter();
        var console = AnsiConsole.Create(
            new AnsiConsoleSettings
            {
                Ansi = AnsiSupport.Yes,
                // The terminal's own sixteen: they are readable on its own background.
                ColorSystem = ColorSystemSupport.Standard,
                Interactive = InteractionSupport.No,
                Out = new AnsiConsoleOutput(text),
            }
        );
        var terminalWidth = widthColumns > 0 ? widthColumns : 80;
        console.Profile.Width = hasColour ? terminalWidth : int.MaxValue;
        console.Write(table);
        foreach (var line in text.ToString().Split('\n').SkipLast(1))
        {
            output.WriteLine(line.TrimEnd());
        }
    }

    private Spectre.Console.Text Styled(string text, Style style) => new(text, hasColour ? style : Style.Plain);

    private static string Coloured(string text, Tone tone) =>
        tone switch
        {
            Tone.Good => $"\e[32m{text}\e[0m",
            Tone.Uneasy => $"\e[33m{text}\e[0m",
            Tone.Bad => $"\e[31m{text}\e[0m",
            Tone.Quiet => $"\e[90m{text}\e[0m",
            _ => text,
        };

    private static Style StyleOf(Tone tone) =>
        tone switch
        {
            Tone.Good => new Style(Color.Green),
            Tone.Uneasy => new Style(Color.Olive),
            Tone.Bad => new Style(Color.Maroon),
            Tone.Quiet => new Style(Color.Grey),
            _ => Style.Plain,
        };
}
