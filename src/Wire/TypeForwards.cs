using System.Runtime.CompilerServices;
using Grpc.Health.V1;

// Programs compiled against 0.1.0 look for these types in this assembly.
[assembly: TypeForwardedTo(typeof(Health))]
[assembly: TypeForwardedTo(typeof(HealthReflection))]
[assembly: TypeForwardedTo(typeof(HealthCheckRequest))]
[assembly: TypeForwardedTo(typeof(HealthCheckResponse))]
