using System.Runtime.Versioning;

[assembly: SupportedOSPlatform("linux")]

// These tests mostly wait, so two classes run at a time. Those in the Serial collection run alone.
[assembly: Xunit.v3.Parallelization(MaxThreads = 2)]
