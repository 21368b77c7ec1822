using System.Collections.Concurrent;
using System.Reflection;
using System.Xml.Linq;

namespace ClusterRas.Views.Tests;

/// <summary>Reads documentation comments from the files that the compiler writes beside each assembly.</summary>
internal static class XmlDocs
{
    private static readonly ConcurrentDictionary<Assembly, ILookup<string, XElement>> Members = new();

    /// <summary>Null: it has no comment. The name of a method must not be overloaded.</summary>
    public static XElement? Of(MemberInfo member)
    {
        var id = member switch
        {
            Type type => $"T:{type.FullName}",
            _ => $"{(member is MethodInfo ? 'M' : 'P')}:{member.DeclaringType!.FullName}.{member.Name}",
        };
        return Members.GetOrAdd(member.Module.Assembly, Read)[id].SingleOrDefault();
    }

    /// <summary>That of a record's parameter is the summary of its property.</summary>
    public static string? SummaryOf(MemberInfo member) =>
        Of(member)?.Element("summary") is { } summary ? TextOf(summary) : null;

    public static string TextOf(XElement element) =>
        string.Join(' ', element.Value.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));

    private static ILookup<string, XElement> Read(Assembly assembly) =>
        XDocument
            .Load(Path.ChangeExtension(assembly.Location, ".xml"))
            .Descendants("member")
            .ToLookup(member => member.Attribute("name")!.Value.Split('(')[0]);
}
