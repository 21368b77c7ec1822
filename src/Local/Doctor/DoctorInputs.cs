using ClusterRas.Evidence.Doctor;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Local;

/// <summary>What a running member or agent tells the doctor about itself.</summary>
public static class DoctorInputs
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public static Finding ArmingOf(ArmingResult arming, PanicReportingView view) =>
        new(
            arming.State switch
            {
                PanicReportingState.Armed => CheckStatus.Ok,
                PanicReportingState.Unknown => CheckStatus.Unknown,
                _ => view.Armed ? CheckStatus.Warn : CheckStatus.Fail,
            },
            view.Reason + SelfTest.DescribeLastPass(arming.SelfTestUnixMs),
            arming.State == PanicReportingState.ModuleMissing ? "install and load the module" : view.Fix
        );

    public static Finding ArmingOfAgent(ArmingResult arming)
    {
        var view = PanicReportingViewBuilder.OfAgents(new(arming.State, CapturePaths.None));
        return ArmingOf(
            arming,
            arming.Detail.Length > 0 ? view with { Reason = $"{view.Reason} ({arming.Detail})" } : view
        );
    }

    public static DoctorOptions OptionsOf(LocalOptions options, AgentSettings settings)
    {
        var root = Path.GetFullPath(options.DoctorRoot);
        return new()
        {
            Root = root,
            IsLive = root == "/",
            Agent = settings,
            Timeout = Timeout,
        };
    }
}
