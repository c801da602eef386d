package wire

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// This file checks a client's permissions for the requests that the server forwards to a broker.

// authorizeForwarding checks the client's permissions for a request that is about to be forwarded.
// The broker can't do that, because it receives the request under this process's identity. There
// are three outcomes:
//
//   - Everything is allowed, and both results are nil.
//   - Nothing is allowed, and denied is the response that Kafka would send.
//   - A part is allowed. The rest is removed from c.request, and addDenials adds the errors for it
//     to the broker's response.
func authorizeForwarding(c *call) (denied kmsg.Response, addDenials responseEdit) {
	switch q := c.request.(type) {
	case *kmsg.FindCoordinatorRequest:
		return authorizeCoordinators(c, q)

	case *kmsg.InitProducerIDRequest:
		return authorizeProducer(c, q), nil

	case *kmsg.DescribeConfigsRequest, *kmsg.AlterConfigsRequest, *kmsg.IncrementalAlterConfigsRequest:
		return authorizeConfigs(c)

	case *kmsg.DescribeACLsRequest, *kmsg.DescribeUserSCRAMCredentialsRequest:
		if !c.allowedOnCluster(security.Describe) {
			return errorResponse(q, clusterDeniedCode, clusterDeniedText), nil
		}

	case *kmsg.CreateACLsRequest:
		if !c.allowedOnCluster(security.Alter) {
			out := q.ResponseKind().(*kmsg.CreateACLsResponse)
			for range q.Creations {
				r := kmsg.NewCreateACLsResponseResult()
				r.ErrorCode, r.ErrorMessage = clusterDeniedCode, clusterDeniedText
				out.Results = append(out.Results, r)
			}
			return out, nil
		}

	case *kmsg.DeleteACLsRequest:
		if !c.allowedOnCluster(security.Alter) {
			out := q.ResponseKind().(*kmsg.DeleteACLsResponse)
			for range q.Filters {
				r := kmsg.NewDeleteACLsResponseResult()
				r.ErrorCode, r.ErrorMessage = clusterDeniedCode, clusterDeniedText
				out.Results = append(out.Results, r)
			}
			return out, nil
		}

	case *kmsg.DescribeClientQuotasRequest:
		if !c.allowedOnCluster(security.DescribeConfigs) {
			return errorResponse(q, clusterDeniedCode, clusterDeniedText), nil
		}

	case *kmsg.AlterClientQuotasRequest:
		if !c.allowedOnCluster(security.AlterConfigs) {
			return refuseAlterClientQuotas(q), nil
		}
	}
	return nil, nil
}

// authorizeProducer returns the response that denies a producer ID to the client, or nil if the
// client may have one. Kafka: KafkaApis.handleInitProducerIdRequest.
func authorizeProducer(c *call, q *kmsg.InitProducerIDRequest) kmsg.Response {
	const noProducerID, noProducerEpoch = -1, -1
	out := q.ResponseKind().(*kmsg.InitProducerIDResponse)
	out.ProducerID = noProducerID
	out.ProducerEpoch = noProducerEpoch

	transactional := q.TransactionalID != nil
	switch {
	case transactional && !c.allowed(security.Write, security.TransactionalID, *q.TransactionalID):
		out.ErrorCode = int16(errTransactionalIDAuthorizationFailed)
		return out

	// Other producers need either IdempotentWrite, or Write on at least one topic.
	case !transactional &&
		!c.allowedOnCluster(security.IdempotentWrite) &&
		!c.rules.AllowsSome(security.Principal(c.user), c.host(), security.Write, security.Topic):
		out.ErrorCode = clusterDeniedCode
		return out
	}
	return nil
}

// authorizeCoordinators is authorizeForwarding for FindCoordinator. Kafka: KafkaApis.getCoordinator.
func authorizeCoordinators(c *call, q *kmsg.FindCoordinatorRequest) (kmsg.Response, responseEdit) {
	resource, code := security.Group, errGroupAuthorizationFailed
	if q.CoordinatorType == transactionCoordinatorType {
		resource, code = security.TransactionalID, errTransactionalIDAuthorizationFailed
	}

	if q.Version < firstBatchedFindCoordinator {
		if c.allowed(security.Describe, resource, q.CoordinatorKey) {
			return nil, nil
		}
		out := q.ResponseKind().(*kmsg.FindCoordinatorResponse)
		out.ErrorCode = int16(code)
		out.ErrorMessage = errorMessage(code, "")
		out.NodeID = model.NoBroker
		out.Port = noPort
		return out, nil
	}

	var allowed []string
	var denied []kmsg.FindCoordinatorResponseCoordinator
	for _, key := range q.CoordinatorKeys {
		if c.allowed(security.Describe, resource, key) {
			allowed = append(allowed, key)
			continue
		}
		r := kmsg.NewFindCoordinatorResponseCoordinator()
		r.Key = key
		r.ErrorCode = int16(code)
		r.ErrorMessage = errorMessage(code, "")
		r.NodeID = model.NoBroker
		r.Port = noPort
		denied = append(denied, r)
	}

	addErrors := func(response kmsg.Response) {
		out := response.(*kmsg.FindCoordinatorResponse)
		out.Coordinators = append(out.Coordinators, denied...)
	}
	q.CoordinatorKeys = allowed
	return partialDenial(q, len(allowed), len(denied), addErrors)
}

// authorizeConfigs is authorizeForwarding for the config requests, which are checked resource by
// resource. Kafka: ConfigHelper.handleDescribeConfigsRequest, KafkaApis.handleAlterConfigsRequest.
func authorizeConfigs(c *call) (kmsg.Response, responseEdit) {
	// This type serves for all three responses, because each of them has its fields.
	var denied []kmsg.IncrementalAlterConfigsResponseResource

	// recordIfDenied reports whether op is denied on a resource, and if so adds its error to denied.
	recordIfDenied := func(op security.Operation, kind kmsg.ConfigResourceType, name string) bool {
		permitted, code := c.allowedOnCluster(op), model.ErrClusterAuthorizationFailed
		if kind == kmsg.ConfigResourceTypeTopic {
			permitted, code = c.allowedOnTopic(op, name), model.ErrTopicAuthorizationFailed
		}
		if !permitted {
			r := kmsg.NewIncrementalAlterConfigsResponseResource()
			r.ResourceType = kind
			r.ResourceName = name
			r.ErrorCode = int16(code)
			r.ErrorMessage = errorMessage(code, "")
			denied = append(denied, r)
		}
		return !permitted
	}

	// Leave only the allowed resources in the request.
	allowed := 0
	switch q := c.request.(type) {
	case *kmsg.DescribeConfigsRequest:
		q.Resources = slices.DeleteFunc(q.Resources, func(r kmsg.DescribeConfigsRequestResource) bool {
			return recordIfDenied(security.DescribeConfigs, r.ResourceType, r.ResourceName)
		})
		allowed = len(q.Resources)
	case *kmsg.AlterConfigsRequest:
		q.Resources = slices.DeleteFunc(q.Resources, func(r kmsg.AlterConfigsRequestResource) bool {
			return recordIfDenied(security.AlterConfigs, r.ResourceType, r.ResourceName)
		})
		allowed = len(q.Resources)
	case *kmsg.IncrementalAlterConfigsRequest:
		q.Resources = slices.DeleteFunc(q.Resources, func(r kmsg.IncrementalAlterConfigsRequestResource) bool {
			return recordIfDenied(security.AlterConfigs, r.ResourceType, r.ResourceName)
		})
		allowed = len(q.Resources)
	}

	return partialDenial(c.request, allowed, len(denied), func(response kmsg.Response) {
		switch out := response.(type) {
		case *kmsg.DescribeConfigsResponse:
			for _, d := range denied {
				r := kmsg.NewDescribeConfigsResponseResource()
				r.ResourceType = d.ResourceType
				r.ResourceName = d.ResourceName
				r.ErrorCode = d.ErrorCode
				r.ErrorMessage = d.ErrorMessage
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
		r.ErrorCode, r.ErrorMessage = clusterDeniedCode, clusterDeniedText
		for _, part := range e.Entity {
			r.Entity = append(r.Entity, kmsg.AlterClientQuotasResponseEntryEntity(part))
		}
		out.Entries = append(out.Entries, r)
	}
	return out
}

// partialDenial returns authorizeForwarding's results for a request with the given numbers of
// allowed and denied items. addErrors adds the errors for the denied items to a response.
func partialDenial(q kmsg.Request, allowed, denied int, addErrors responseEdit) (kmsg.Response, responseEdit) {
	switch {
	case denied == 0:
		return nil, nil
	case allowed == 0:
		out := q.ResponseKind()
		addErrors(out)
		return out, nil
	}
	return nil, addErrors
}
