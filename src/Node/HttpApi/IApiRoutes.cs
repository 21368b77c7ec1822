namespace ClusterRas.Node.HttpApi;

/// <summary>A part of the route table. Register it as this interface to have it served.</summary>
internal interface IApiRoutes
{
    /// <summary>Must not use the constructor's arguments, because the generator of schemas/openapi.json has none to give.</summary>
    ApiRoute[] Routes { get; }
}
