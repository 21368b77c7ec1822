using System.Runtime.CompilerServices;
using ClusterRas.Console.View;

// These types are in src/Views. Programs compiled against 0.3.0 look for them in this assembly.
[assembly: TypeForwardedTo(typeof(ActNodes))]
[assembly: TypeForwardedTo(typeof(AgentGroup<>))]
[assembly: TypeForwardedTo(typeof(AgentSummary))]
[assembly: TypeForwardedTo(typeof(ConditionGroup))]
[assembly: TypeForwardedTo(typeof(ConditionSummary))]
[assembly: TypeForwardedTo(typeof(HealthPicture))]
[assembly: TypeForwardedTo(typeof(Level))]
[assembly: TypeForwardedTo(typeof(NextStep))]
[assembly: TypeForwardedTo(typeof(NodePage))]
[assembly: TypeForwardedTo(typeof(NodeQuery))]
[assembly: TypeForwardedTo(typeof(NodeState))]
[assembly: TypeForwardedTo(typeof(NodeStates))]
[assembly: TypeForwardedTo(typeof(PanicReportingPicture))]
[assembly: TypeForwardedTo(typeof(PanicReportingView))]
[assembly: TypeForwardedTo(typeof(ProblemView))]
