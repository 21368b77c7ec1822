using System.Security.Cryptography.X509Certificates;
using ClusterRas.Fabric;
using ClusterRas.Node.Security;
using ClusterRas.Protocol;
using ClusterRas.Security;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Tests;

public sealed class SavedRevocationsTests : IDisposable
{
    private const long Now = 1000;
    private const long FarAhead = 4_000_000_000_000;

    private static readonly ClusterState Revoking = Replay(
        ClusterState.Empty,
        new EntryPayload.Revoked(["4a"]),
        Ordered(isSerial: true, "4b", 400),
        Ordered(isSerial: false, "Bob van Dijk", 500),
        new EntryPayload.SessionEnded("5e", "Ana Lima", FarAhead, 600)
    );

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("revocations");

    private RevocationFile Saved => new(folder.FullName);

    public void Dispose() => folder.Delete(recursive: true);

    [Theory]
    [InlineData(AccessRole.Admin)]
    [InlineData(AccessRole.Metrics)]
    [InlineData(AccessRole.Join)]
    public async Task Revocations_OutlastTheLedger(AccessRole role)
    {
        var before = NewKeeper();
        before.Follow(Revoking);
        await SaveAsync(before);

        var enforced = RevocationSet.Empty;
        var after = new RevocationKeeper(Saved, set => enforced = set, NullLogger.Instance);
        after.Follow(Replay(ClusterState.Empty, Ordered(isSerial: false, "bob van dijk", 100)));

        enforced.Refusal(Token(role, serial: "4a"), new(900)).ShouldBe("the token of eve is revoked");
        enforced.Refusal(Token(role, serial: "4b"), new(900)).ShouldBe("the token of eve is revoked");
        enforced.Refusal(Token(role, "BOB VAN DIJK"), new(500)).ShouldNotBeNull();
        enforced.Refusal(Token(role, "BOB VAN DIJK"), new(501)).ShouldBeNull();
        enforced.Sessions["5e"].ShouldBe(new("Ana Lima", FarAhead));
        after.Problems("n1").ShouldBeEmpty();
    }

    [Theory]
    [InlineData(AccessRole.Admin, true)]
    [InlineData(AccessRole.Operator, true)]
    [InlineData(AccessRole.Reporter, true)]
    [InlineData(AccessRole.Viewer, true)]
    [InlineData(AccessRole.Metrics, false)]
    [InlineData(AccessRole.Join, false)]
    public void LostLedger_EndsEarlierTokens_ExceptThoseOfAgentsAndPrometheus(AccessRole role, bool ends)
    {
        var emptied = Replay(
            ClusterState.Empty,
            new EntryPayload.Bootstrapped(new(1), [], new("anna", "", 800)) { StartsEmpty = true }
        );
        Saved.Write(RevocationSet.Empty.With(emptied, Now), keepsDamaged: false);
        var known = Saved.Read(out _).With(ClusterState.Empty, Now);

        (
            known.Refusal(Token(role), new(799))?.Contains("rasctl token create", StringComparison.Ordinal) == true
        ).ShouldBe(ends);
        (known.Refusal(Token(role), new(0)) is not null).ShouldBe(ends, "an undated token is an earlier one");
        known.Refusal(Token(role), new(800)).ShouldBeNull();
    }

    [Fact]
    public void Requests_PutWhatIsMissingIntoTheLog_WithoutRevokingLaterTokens()
    {
        var saved = RevocationSet.Empty.With(Revoking, Now);
        var restored = Replay(ClusterState.Empty, Ordered(isSerial: false, "bob van dijk", 100));

        var requests = RevocationPublisher.Requests(
            saved.MissingFrom(restored.Revocations, Now),
            10,
            "rasd@n1",
            default,
            Now
        );
        var repaired = Replay(
            restored,
            [
                .. requests.Select(one =>
                    one is EntryPayload.OrderRequested asked
                        ? new EntryPayload.Ordered(asked.Order, OrderRefusal.None)
                        : one
                ),
            ]
        );

        repaired.Revocations.Serials.ShouldBe(["4a"]);
        repaired.Revocations.TokenSerials.ShouldBe(["4b"]);
        repaired.Revocations.Holders["Bob van Dijk"].ShouldBe(500);
        repaired.Revocations.Sessions.Contains("5e").ShouldBeTrue();
        RevocationPublisher
            .Requests(saved.MissingFrom(repaired.Revocations, Now), 10, "rasd@n1", default, Now)
            .ShouldBeEmpty();
    }

    [Fact]
    public void ListThatDoesNotFit_LeavesTheRoomForOrders()
    {
        var missing = new RevocationSet { Serials = ["41", "42", "43"], TokenSerials = ["4b"] };

        RevocationPublisher
            .Requests(missing, room: 3, "rasd@n1", default, Now)
            .ShouldHaveSingleItem()
            .ShouldBeOfType<EntryPayload.OrderRequested>();
        RevocationPublisher.Requests(missing, room: 0, "rasd@n1", default, Now).ShouldBeEmpty();
    }

    [Fact]
    public void Session_IsDroppedOnlyOnceItHasExpired()
    {
        var saved = RevocationSet.Empty.With(Revoking, Now);

        saved.With(ClusterState.Empty, FarAhead).Sessions.Keys.ShouldBe(["5e"]);
        saved.With(ClusterState.Empty, FarAhead + 1).Sessions.ShouldBeEmpty();
    }

    [Fact]
    public async Task SignOutWithoutAMaster_OutlastsARestart_AndTheLimitDropsNone()
    {
        var waiting = Enumerable.Range(1, RevocationKeeper.PendingSignOutsMax - 1);
        Saved.Write(
            new()
            {
                Sessions = RevocationSet.Empty.Sessions.AddRange(
                    waiting.Select(n => KeyValuePair.Create($"1{n:x4}", new EndedSession("ana", FarAhead)))
                ),
            },
            keepsDamaged: false
        );
        var before = NewKeeper();
        before.TryEnd("5e", new("ana", FarAhead)).ShouldBeTrue();
        await SaveAsync(before);

        var after = NewKeeper();
        after.TryEnd("6f", new("ana", FarAhead)).ShouldBeFalse();
        after.Known.Sessions.Count.ShouldBe(RevocationKeeper.PendingSignOutsMax);
        after.Follow(Revoking);
        after.TryEnd("6f", new("ana", FarAhead)).ShouldBeTrue("one has been committed");
    }

    [Fact]
    public async Task DamagedFile_KeepsItsSoundLines_AndHealthSaysSoUntilItsCopyIsDeleted()
    {
        const string Text = "token 4b\nholder 5\0\0 eve\nended 999999999999999999\nserial 4a\n";
        await File.WriteAllTextAsync(Saved.Path, Text, TestContext.Current.CancellationToken);

        var keeper = NewKeeper();
        await SaveAsync(keeper);

        var reread = Saved.Read(out var damage);
        (reread.TokenSerials.Single(), reread.Serials.Single(), damage).ShouldBe(("4b", "4a", null));
        (await File.ReadAllTextAsync(Saved.DamagedPath, TestContext.Current.CancellationToken)).ShouldBe(Text);
        keeper.Problems("n1").ShouldHaveSingleItem().Fix.ShouldContain(Saved.DamagedPath);
        File.Delete(Saved.DamagedPath);
        await SaveAsync(keeper);
        keeper.Problems("n1").ShouldBeEmpty();
    }

    [Fact]
    public async Task FailedWrite_IsShownAndRepeated()
    {
        var keeper = NewKeeper();
        keeper.Follow(Revoking);
        folder.Delete();
        await SaveAsync(keeper);
        keeper.Problems("n1").ShouldHaveSingleItem().Message.ShouldContain("cannot save its revocations");

        folder.Create();
        await SaveAsync(keeper);
        keeper.Problems("n1").ShouldBeEmpty();
        Saved.Read(out _).Serials.ShouldBe(["4a"]);
    }

    [Theory]
    [InlineData("admin", 4, true)]
    [InlineData("admin", 60, false)]
    [InlineData("metrics", 60, true)]
    public async Task PersonsTokenFromAClockThatIsFarAhead_IsRefused(string role, int minutesAhead, bool isAccepted)
    {
        var (root, key) = CertificateAuthority.CreateRoot("lab");
        await File.WriteAllTextAsync(
            Path.Combine(folder.FullName, "ca.crt"),
            root,
            TestContext.Current.CancellationToken
        );
        using var issuer = X509Certificate2.CreateFromPem(root, key);
        var issued = ClusterTime.Now.AddMinutes(minutesAhead);
        var token = new JsonWebTokenHandler { SetDefaultTimesOnTokenCreation = false }.CreateToken(
            $$"""{"iss":"clusterras","aud":"lab","sub":"eve","role":"{{role}}","jti":"4c","issued_ms":{{issued.ToUnixTimeMilliseconds()}},"exp":{{issued.AddDays(1).ToUnixTimeSeconds()}}}""",
            new SigningCredentials(new ECDsaSecurityKey(issuer.GetECDsaPrivateKey()), "ES256")
        );

        var verifying = new TrustStore(folder.FullName, "lab").VerifyAsync(token);

        if (isAccepted)
        {
            (await verifying).Name.ShouldBe("eve");
        }
        else
        {
            (await Should.ThrowAsync<CredentialException>(verifying)).Message.ShouldContain("dated in the future");
        }
    }

    [Fact]
    public void StatusForATokenInDoubt_HasNoTextOfKernelsOrOperators()
    {
        var whole = new V1.Status
        {
            Mutes =
            {
                new V1.Mute
                {
                    NodeName = "n2",
                    By = "secret",
                    Why = "secret",
                },
            },
            Conditions =
            {
                new V1.ConditionGroup
                {
                    Latest = new()
                    {
                        Type = "gpu",
                        Subject = "secret",
                        Reason = "secret",
                        Location = "secret",
                    },
                },
            },
            Health = new()
            {
                Problems =
                {
                    new V1.ProblemView { Code = "no_master", Message = "n1 has no master" },
                    new V1.ProblemView { Code = "quarantined", Message = "n2 is quarantined (secret)" },
                    new V1.ProblemView { Code = "condition_critical", Message = "n2 has the condition secret" },
                },
            },
        };
        var caller = new Caller(Token(AccessRole.Viewer));

        var limited = LimitedStatus.For(caller with { TokenDoubt = "not caught up" }, whole);

        limited.ToString().ShouldNotContain("secret");
        (limited.TokenRefusal, limited.Health.Problems[0].Message).ShouldBe(("not caught up", "n1 has no master"));
        LimitedStatus.For(caller, whole).Mutes[0].Why.ShouldBe("secret");
    }

    private static Credential Token(AccessRole role, string name = "eve", string serial = "4c") =>
        new("lab", role, name, serial, DateTimeOffset.MaxValue);

    private static EntryPayload.Ordered Ordered(bool isSerial, string subject, long unixMs) =>
        new(new Order.Revoke(isSerial, subject, new("anna", "", unixMs)) { Id = (ulong)unixMs }, OrderRefusal.None);

    private static ClusterState Replay(ClusterState start, params EntryPayload[] payloads) =>
        payloads
            .Index()
            .Aggregate(start, (state, one) =>
                state.Apply(new(new(state.Audit.Entries.Count + one.Index + 2), new(1), one.Item), default)
            );

    /// <summary>A keeper saves when it is stopped.</summary>
    private static Task SaveAsync(RevocationKeeper keeper) => keeper.RunAsync(new(canceled: true));

    private RevocationKeeper NewKeeper() => new(Saved, static _ => { }, NullLogger.Instance);
}
