package wire

import (
	"net"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// This file has the permission checks that the request handlers use. A call without rules (ACLs)
// passes them all, but serverConn.relay may still refuse to forward it.

// allowed reports whether the client may perform op on a resource. Kafka: AuthHelper.authorize.
func (c *call) allowed(op security.Operation, resource security.ResourceType, name string) bool {
	return c.rules == nil || c.rules.Allows(security.Request{
		Principal: security.Principal(c.user),
		Host:      c.host(),
		Operation: op,
		Resource:  resource,
		Name:      name,
	})
}

func (c *call) allowedOnCluster(op security.Operation) bool {
	return c.allowed(op, security.Cluster, security.ClusterName)
}

func (c *call) allowedOnTopic(op security.Operation, topic string) bool {
	return c.allowed(op, security.Topic, topic)
}

// host returns the client's address without its port.
func (c *call) host() string {
	host, _, err := net.SplitHostPort(c.conn.peer())
	if err != nil {
		return c.conn.peer()
	}
	return host
}

// authorizedOperations returns the operations that the client may perform on a resource, as a bit
// field.
func (c *call) authorizedOperations(resource security.ResourceType, name string) int32 {
	return c.rules.Operations(security.Principal(c.user), c.host(), resource, name)
}

// clusterDeniedCode and clusterDeniedText are Kafka's error code and message for a client that lacks a
// permission on the cluster.
const clusterDeniedCode = int16(model.ErrClusterAuthorizationFailed)

var clusterDeniedText = errorMessage(model.ErrClusterAuthorizationFailed, "Cluster authorization failed.")
