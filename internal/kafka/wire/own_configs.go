package wire

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// This process can be listed among the brokers (see Cluster.Self), so tools send it requests about
// its own broker configs. It has none, and a real broker would reject a request about another
// broker. This file makes such requests work.

// isSelf reports whether a config resource names this process.
func (c *call) isSelf(kind kmsg.ConfigResourceType, name string) bool {
	self := c.cluster.Self
	return self != nil && kind == kmsg.ConfigResourceTypeBroker && name == strconv.Itoa(int(self.ID))
}

// redirectOwnConfigs rewrites a DescribeConfigs request about this process so that it is about the
// given broker, because tools read the cluster's defaults from its controller. It returns the edit
// that makes the response describe this process again. For other requests it returns nil.
func redirectOwnConfigs(c *call, broker int32) responseEdit {
	q, ok := c.request.(*kmsg.DescribeConfigsRequest)
	if !ok {
		return nil
	}
	i := slices.IndexFunc(q.Resources, func(r kmsg.DescribeConfigsRequestResource) bool {
		return c.isSelf(r.ResourceType, r.ResourceName)
	})
	if i < 0 {
		return nil
	}

	ownID := q.Resources[i].ResourceName
	brokerID := strconv.Itoa(int(broker))
	q.Resources[i].ResourceName = brokerID
	return func(response kmsg.Response) {
		replaceBrokerID(response.(*kmsg.DescribeConfigsResponse), brokerID, ownID)
	}
}

// replaceBrokerID makes the first resource that describes broker oldID describe broker newID.
func replaceBrokerID(response *kmsg.DescribeConfigsResponse, oldID, newID string) {
	i := slices.IndexFunc(response.Resources, func(r kmsg.DescribeConfigsResponseResource) bool {
		return r.ResourceType == kmsg.ConfigResourceTypeBroker && r.ResourceName == oldID
	})
	if i < 0 {
		return
	}

	resource := &response.Resources[i]
	resource.ResourceName = newID
	for j := range resource.Configs {
		config := &resource.Configs[j]
		if config.Name == "broker.id" || config.Name == "node.id" {
			config.Value = &newID
			config.ConfigSynonyms = nil
		}
	}
}

// alterOwnConfigs returns the response to an IncrementalAlterConfigs request that is only about
// this process, or nil for other requests. Deleting a config succeeds, because tools remove
// throttles from every broker. Any other operation fails.
func alterOwnConfigs(c *call) kmsg.Response {
	q, ok := c.request.(*kmsg.IncrementalAlterConfigsRequest)
	if !ok || len(q.Resources) != 1 {
		return nil
	}
	resource := &q.Resources[0]
	if !c.isSelf(resource.ResourceType, resource.ResourceName) {
		return nil
	}

	result := kmsg.NewIncrementalAlterConfigsResponseResource()
	result.ResourceType = resource.ResourceType
	result.ResourceName = resource.ResourceName
	for _, config := range resource.Configs {
		if config.Op != kmsg.IncrementalAlterConfigOpDelete {
			text := "broker " + result.ResourceName + " is only the controller and has no settings: " + config.Name + " can't be set"
			result.ErrorCode = int16(model.ErrInvalidRequest)
			result.ErrorMessage = &text
		}
	}

	out := q.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
	out.Resources = append(out.Resources, result)
	return out
}
