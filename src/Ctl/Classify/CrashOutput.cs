using ClusterRas.Ctl.Json;
using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.KernelLogs;

namespace ClusterRas.Ctl.Classify;

/// <summary>One paragraph or JSON object per crash.</summary>
internal sealed class CrashOutput : IClassifyOutput
{
    private readonly CrashAnalyzer analyzer;
    private readonly TextWriter output;
    private bool needsEmptyNotice;

    public CrashOutput(KernelLogClassifier classifier, TextWriter output, bool isJson)
    {
        (this.output, needsEmptyNotice) = (output, !isJson);
        analyzer = new CrashAnalyzer(classifier, isJson ? WriteJson : WriteText);
    }

    public void Add(ReadOnlySpan<char> text) => analyzer.Add(text);

    public void Finish()
    {
        analyzer.EndBoot();
        if (needsEmptyNotice)
        {
            output.WriteLine("No panic, oops or lockup found.");
        }
    }

    private void WriteText(CrashReport crash)
    {
        needsEmptyNotice = false;
        output.WriteLine(Printable.Of(crash.Cause));
        output.WriteLine($"  Signature: {crash.Signature}");
        output.WriteLine($"  Frames: {string.Join(", ", crash.Frames.DefaultIfEmpty("none"))}");
        if (crash.Note.Length > 0)
        {
            output.WriteLine($"  Known issue: {Printable.Of(crash.Note)}");
        }
    }

    private void WriteJson(CrashReport crash) =>
        output.WriteLine(
            JsonLine.Of(json =>
            {
                json.WriteString("cause", crash.Cause);
                json.WriteString("signature", crash.Signature);
                json.WriteStartArray("frames");
                foreach (var frame in crash.Frames)
                {
                    json.WriteStringValue(frame);
                }

                json.WriteEndArray();
                json.WriteBoolean("panic", crash.IsPanic);
                json.WriteString("note", crash.Note.Length > 0 ? crash.Note : null);
                json.WriteString("trace", crash.Trace);
            })
        );
}
