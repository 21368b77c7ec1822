using System.Runtime.Versioning;

[assembly: SupportedOSPlatform("linux")]

// These tests mostly wait, so two classes run at a time. Those in the Serial collection run alone.
[assembly: CollectionBehavior(MaxParallelThreads = 2)]
