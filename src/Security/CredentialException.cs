namespace ClusterRas.Security;

/// <summary>A certificate, key or token cannot be used. The message is for the operator and contains no secret.</summary>
public sealed class CredentialException(string message) : IOException(message);
