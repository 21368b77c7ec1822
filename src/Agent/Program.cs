// `rasd agent` without the server's code, which would double its resident memory. rasd starts it: see AgentProgram.
using System.CommandLine;
using ClusterRas.Agent;
using ClusterRas.Local;

var root = new RootCommand("The agent of ClusterRas. Start it with: rasd agent") { AgentCommand.Create() };
return await NodeCommandLine.RunAsync(root, args);
