namespace ClusterRas.Transport.Grpc;

/// <summary>Takes a datagram that a kernel sent to the heartbeat port. Runs on the socket's thread, so it must not wait.</summary>
/// <param name="datagram">Begins with a zero byte, as no protobuf message does. Not authenticated yet.</param>
/// <param name="reply">Sends a datagram back, now or later, from any thread. Never throws.</param>
public delegate void KernelDatagramReceiver(ReadOnlySpan<byte> datagram, Action<byte[]> reply);
