package wire

import (
	"net"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// may tells whether the client may do this to a resource. Kafka: AuthHelper.authorize.
func (c *call) may(op security.Operation, resource security.ResourceType, name string) bool {
	return c.rules == nil || c.rules.Allows(security.Request{Principal: security.Principal(c.user), Host: c.host(), Operation: op, Resource: resource, Name: name})
}

// mayCluster is may for the cluster.
func (c *call) mayCluster(op security.Operation) bool {
	return c.may(op, security.Cluster, security.ClusterName)
}

// mayTopic is may for a topic.
func (c *call) mayTopic(op security.Operation, topic string) bool {
	return c.may(op, security.Topic, topic)
}

// host is the client's address.
func (c *call) host() string {
	host, _, err := net.SplitHostPort(c.conn.peer())
	if err != nil {
		return c.conn.peer()
	}
	return host
}

// operations is what the client may do to a resource, as bits.
func (c *call) operations(resource security.ResourceType, name string) int32 {
	return c.rules.Operations(security.Principal(c.user), c.host(), resource, name)
}

const clusterDenied = int16(model.ErrClusterAuthorizationFailed)

// clusterDeniedText is Kafka's text for that.
var clusterDeniedText = errorMessage(model.ErrClusterAuthorizationFailed, "Cluster authorization failed.")

// authorizeForwarding refuses what the client may not ask any broker, in Kafka's words. This
// must happen here: a broker gets the request under this process's own identity. The
// answer is nil if everything is allowed. If only a part is, that part is passed on, and
// merge adds the refusals to the broker's answer.
func authorizeForwarding(c *call) (denied kmsg.Response, merge func(kmsg.Response)) {
	switch q := c.request.(type) {
	case *kmsg.FindCoordinatorRequest:
		return authorizeCoordinators(c, q)
	case *kmsg.InitProducerIDRequest:
		return authorizeProducer(c, q), nil
	case *kmsg.DescribeConfigsRequest, *kmsg.AlterConfigsRequest, *kmsg.IncrementalAlterConfigsRequest:
		return authorizeConfigs(c)
	case *kmsg.DescribeACLsRequest, *kmsg.DescribeUserSCRAMCredentialsRequest:
		if !c.mayCluster(security.Describe) {
			return errorResponse(q, clusterDenied, clusterDeniedText), nil
		}
	case *kmsg.CreateACLsRequest:
		if !c.mayCluster(security.Alter) {
			out := q.ResponseKind().(*kmsg.CreateACLsResponse)
			for range q.Creations {
				r := kmsg.NewCreateACLsResponseResult()
				r.ErrorCode, r.ErrorMessage = clusterDenied, clusterDeniedText
				out.Results = append(out.Results, r)
			}
			return out, nil
		}
	case *kmsg.DeleteACLsRequest:
		if !c.mayCluster(security.Alter) {
			out := q.ResponseKind().(*kmsg.DeleteACLsResponse)
			for range q.Filters {
				r := kmsg.NewDeleteACLsResponseResult()
				r.ErrorCode, r.ErrorMessage = clusterDenied, clusterDeniedText
				out.Results = append(out.Results, r)
			}
			return out, nil
		}
	case *kmsg.DescribeClientQuotasRequest:
		if !c.mayCluster(security.DescribeConfigs) {
			return errorResponse(q, clusterDenied, clusterDeniedText), nil
		}
	case *kmsg.AlterClientQuotasRequest:
		if !c.mayCluster(security.AlterConfigs) {
			return refuseAlterClientQuotas(q), nil
		}
	}
	return nil, nil
}

// authorizeProducer. Kafka: KafkaApis.handleInitProducerIdRequest.
func authorizeProducer(c *call, q *kmsg.InitProducerIDRequest) kmsg.Response {
	out := q.ResponseKind().(*kmsg.InitProducerIDResponse)
	out.ProducerID, out.ProducerEpoch = -1, -1
	switch {
	case q.TransactionalID != nil && !c.may(security.Write, security.TransactionalID, *q.TransactionalID):
		out.ErrorCode = int16(errTransactionalIDAuthorizationFailed)
		return out
	case q.TransactionalID == nil && !c.mayCluster(security.IdempotentWrite) && !c.rules.AllowsSome(security.Principal(c.user), c.host(), security.Write, security.Topic):
		out.ErrorCode = clusterDenied
		return out
	}
	return nil
}

const transactionCoordinatorType = 1

// authorizeCoordinators: from version 4 on, a request can be for several.
// Kafka: KafkaApis.getCoordinator.
func authorizeCoordinators(c *call, q *kmsg.FindCoordinatorRequest) (kmsg.Response, func(kmsg.Response)) {
	resource, code := security.Group, errGroupAuthorizationFailed
	if q.CoordinatorType == transactionCoordinatorType {
		resource, code = security.TransactionalID, errTransactionalIDAuthorizationFailed
	}
	if q.Version < 4 {
		if c.may(security.Describe, resource, q.CoordinatorKey) {
			return nil, nil
		}
		out := q.ResponseKind().(*kmsg.FindCoordinatorResponse)
		out.ErrorCode, out.ErrorMessage, out.NodeID, out.Port = int16(code), errorMessage(code, ""), -1, -1
		return out, nil
	}
	var allowed []string
	var denied []kmsg.FindCoordinatorResponseCoordinator
	for _, key := range q.CoordinatorKeys {
		if c.may(security.Describe, resource, key) {
			allowed = append(allowed, key)
			continue
		}
		r := kmsg.NewFindCoordinatorResponseCoordinator()
		r.Key, r.ErrorCode, r.ErrorMessage, r.NodeID, r.Port = key, int16(code), errorMessage(code, ""), -1, -1
		denied = append(denied, r)
	}
	add := func(to kmsg.Response) {
		out := to.(*kmsg.FindCoordinatorResponse)
		out.Coordinators = append(out.Coordinators, denied...)
	}
	q.CoordinatorKeys = allowed
	return partialDenial(q, len(allowed), len(denied), add)
}

// authorizeConfigs checks a request about settings, resource by resource.
// Kafka: ConfigHelper.handleDescribeConfigsRequest, KafkaApis.handleAlterConfigsRequest.
func authorizeConfigs(c *call) (kmsg.Response, func(kmsg.Response)) {
	var denied []kmsg.IncrementalAlterConfigsResponseResource
	deny := func(op security.Operation, kind kmsg.ConfigResourceType, name string) bool {
		may, code := c.mayCluster(op), model.ErrClusterAuthorizationFailed
		if kind == kmsg.ConfigResourceTypeTopic {
			may, code = c.mayTopic(op, name), model.ErrTopicAuthorizationFailed
		}
		if !may {
			r := kmsg.NewIncrementalAlterConfigsResponseResource()
			r.ResourceType, r.ResourceName, r.ErrorCode, r.ErrorMessage = kind, name, int16(code), errorMessage(code, "")
			denied = append(denied, r)
		}
		return !may
	}
	allowed := 0
	switch q := c.request.(type) {
	case *kmsg.DescribeConfigsRequest:
		q.Resources = slices.DeleteFunc(q.Resources, func(r kmsg.DescribeConfigsRequestResource) bool {
			return deny(security.DescribeConfigs, r.ResourceType, r.ResourceName)
		})
		allowed = len(q.Resources)
	case *kmsg.AlterConfigsRequest:
		q.Resources = slices.DeleteFunc(q.Resources, func(r kmsg.AlterConfigsRequestResource) bool {
			return deny(security.AlterConfigs, r.ResourceType, r.ResourceName)
		})
		allowed = len(q.Resources)
	case *kmsg.IncrementalAlterConfigsRequest:
		q.Resources = slices.DeleteFunc(q.Resources, func(r kmsg.IncrementalAlterConfigsRequestResource) bool {
			return deny(security.AlterConfigs, r.ResourceType, r.ResourceName)
		})
		allowed = len(q.Resources)
	}
	return partialDenial(c.request, allowed, len(denied), func(to kmsg.Response) {
		switch out := to.(type) {
		case *kmsg.DescribeConfigsResponse:
			for _, d := range denied {
				r := kmsg.NewDescribeConfigsResponseResource()
				r.ResourceType, r.ResourceName, r.ErrorCode, r.ErrorMessage = d.ResourceType, d.ResourceName, d.ErrorCode, d.ErrorMessage
				out.Resources = append(out.Resources, r)
			}
		case *kmsg.AlterConfigsResponse:
			for _, d := range denied {
				out.Resources = append(out.Resources, kmsg.AlterConfigsResponseResource(d))
			}
		case *kmsg.IncrementalAlterConfigsResponse:
			out.Resources = append(out.Resources, denied...)
		}
	})
}

// refuseAlterClientQuotas refuses each entry, because the response has no error for the
// whole request.
func refuseAlterClientQuotas(q *kmsg.AlterClientQuotasRequest) kmsg.Response {
	out := q.ResponseKind().(*kmsg.AlterClientQuotasResponse)
	for _, e := range q.Entries {
		r := kmsg.NewAlterClientQuotasResponseEntry()
		r.ErrorCode, r.ErrorMessage = clusterDenied, clusterDeniedText
		for _, part := range e.Entity {
			r.Entity = append(r.Entity, kmsg.AlterClientQuotasResponseEntryEntity(part))
		}
		out.Entries = append(out.Entries, r)
	}
	return out
}

// partialDenial removes from a request what is not allowed. add puts the refusals into the answer.
func partialDenial(q kmsg.Request, allowed, denied int, add func(kmsg.Response)) (refusal kmsg.Response, merge func(kmsg.Response)) {
	switch {
	case denied == 0:
		return nil, nil
	case allowed == 0:
		out := q.ResponseKind()
		add(out)
		return out, nil
	}
	return nil, add
}
