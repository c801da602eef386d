package broker

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model/command"
)

// handleRequest executes a request that has arrived on the given listener. It returns the response,
// or nil if the broker has no handler for the request. shared is as in Replicas.handleShared.
// The caller must hold the cluster's lock.
func (b *Broker) handleRequest(req kmsg.Request, shared *metadataUpdate, listener string) kmsg.Response {
	// The controller's requests come first, since a denying broker rejects only clients.
	r := b.process.replicas
	if resp := r.handleShared(b.cluster.clock.Now(), req, shared); resp != nil {
		return resp
	}
	if b.behavior.Mode == command.Denying {
		if resp := b.deniedResponse(req, listener); resp != nil {
			return resp
		}
	}

	switch req := req.(type) {
	case *kmsg.ApiVersionsRequest:
		return b.apiVersions(req)
	case *kmsg.MetadataRequest:
		return r.cache.metadataResponse(req, b.cluster.id, listener)
	case *kmsg.ListOffsetsRequest:
		return r.listOffsets(req)
	case *kmsg.ListGroupsRequest:
		return req.ResponseKind() // the lab has no consumers
	case *kmsg.DescribeLogDirsRequest:
		return b.describeLogDirs(req)
	case *kmsg.DescribeConfigsRequest:
		return b.describeConfigs(req)
	case *kmsg.DescribeClusterRequest:
		return r.cache.describeCluster(req, b.cluster.id, listener)
	}
	return r.notControllerResponse(req)
}

// apiVersions lists the requests that the broker's release supports.
//
// Kafka: ApiVersionManager.
func (b *Broker) apiVersions(req *kmsg.ApiVersionsRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.ApiVersionsResponse)
	for _, key := range slices.Sorted(maps.Keys(supportedVersions)) {
		if version, ok := maxVersion(b.settings.Release, key); ok {
			api := kmsg.NewApiVersionsResponseApiKey()
			api.ApiKey = key
			api.MaxVersion = version
			resp.ApiKeys = append(resp.ApiKeys, api)
		}
	}
	return resp
}
