using System.Globalization;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>H1, H2: no entry and no frame names more handlers than its reader takes.</summary>
public class ManyHandlersTests
{
    private const int Most = HandlerDeclaration.CountMax;

    [Fact]
    public void Declaration_OfOneTooMany_IsRefusedUntilAnotherIsDropped()
    {
        var fixture = new MasterFixture(Declared(Most));
        var another = new EntryPayload.HandlerDeclared(Handler(Most));

        Asks(another).ShouldContain("rasctl handlers drop NAME");
        Asks(new EntryPayload.HandlerDeclared(Handler(7) with { Required = true })).ShouldBeEmpty("its name is there");
        Asks(new EntryPayload.HandlerDropped(Handler(7).Name)).ShouldBeEmpty();
        Asks(another).ShouldBeEmpty();
        fixture.State.Handlers.Count.ShouldBe(Most);

        string Asks(EntryPayload proposal)
        {
            var refusal = "?";
            fixture.Does(1, () => refusal = fixture.Master.OnProposal(proposal).Refusal);
            return refusal;
        }
    }

    // Masters of earlier versions took any number.
    [Fact]
    public void Incident_WhereTheLogHasTooManyHandlers_HasTheRequiredOnesFirst()
    {
        var last = new EntryPayload.HandlerDeclared(Handler(Most + 9) with { Required = true });
        var fixture = new MasterFixture([.. Declared(Most + 9), last]);
        fixture.Joins(2);

        fixture.Hears(fixture.Report(victim: 2));

        string[] expected = [last.Handler.Name, .. Enumerable.Range(0, Most - 1).Select(at => Handler(at).Name)];
        fixture.Incident.Handlers.Select(handler => handler.Name).ShouldBe(expected);
    }

    [Fact]
    public void Node_WithTooManyHandlers_TellsTheFirstAndSaysSo()
    {
        var fixture = new NodeFixture();
        fixture.Follows(1);
        string[] names = [.. Enumerable.Range(0, Most + 2).Select(at => Handler(at).Name)];

        fixture.Does(new Input.HandlersPresent([.. names[..Most]]));
        fixture.Facts<DiagnosticEvent.HandlersUnannounced>().ShouldBeEmpty();
        fixture.Does(new Input.HandlersPresent([.. names]));

        fixture.Sent<Message.Presence>().ShouldHaveSingleItem().Handlers.ShouldBe(names[..Most]);
        fixture
            .Facts<DiagnosticEvent.HandlersUnannounced>()
            .ShouldBe([new DiagnosticEvent.HandlersUnannounced(Most, 2)]);
    }

    private static EntryPayload[] Declared(int count) =>
        [.. Enumerable.Range(0, count).Select(at => new EntryPayload.HandlerDeclared(Handler(at)))];

    private static HandlerDeclaration Handler(int number) =>
        new(
            number.ToString("'h'000", CultureInfo.InvariantCulture),
            [EventKind.Panic],
            TimeSpan.FromSeconds(5),
            false,
            true,
            false
        );
}
