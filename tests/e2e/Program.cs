await Console.Error.WriteLineAsync("e2e: no suite is implemented yet");
return 2;
