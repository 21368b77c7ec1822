using System.Runtime.CompilerServices;
using ClusterRas.Master;
using ClusterRas.Master.Handlers;
using ClusterRas.Master.Notifications;

// Programs compiled against 0.3.0 look for these types in this assembly.
[assembly: TypeForwardedTo(typeof(InertText))]
[assembly: TypeForwardedTo(typeof(ShutdownKind))]
[assembly: TypeForwardedTo(typeof(Wakeup))]
