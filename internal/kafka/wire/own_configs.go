package wire

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// isSelf tells whether a resource is this process, as the broker that it is listed as.
func (c *call) isSelf(kind kmsg.ConfigResourceType, name string) bool {
	self := c.cluster.Self
	return self != nil && kind == kmsg.ConfigResourceTypeBroker && name == strconv.Itoa(int(self.ID))
}

// redirectOwnConfigs turns a question about the configs of this process into one about the broker that will answer it.
// Tools read the cluster's defaults from its controller. It is nil for other requests.
func redirectOwnConfigs(c *call, broker int32) responseEdit {
	q, ok := c.request.(*kmsg.DescribeConfigsRequest)
	if !ok {
		return nil
	}
	at := slices.IndexFunc(q.Resources, func(r kmsg.DescribeConfigsRequestResource) bool {
		return c.isSelf(r.ResourceType, r.ResourceName)
	})
	if at < 0 {
		return nil
	}
	own := q.Resources[at].ResourceName
	lender := strconv.Itoa(int(broker))
	q.Resources[at].ResourceName = lender
	return func(response kmsg.Response) {
		resources := response.(*kmsg.DescribeConfigsResponse).Resources
		for i, r := range resources {
			if r.ResourceType != kmsg.ConfigResourceTypeBroker || r.ResourceName != lender {
				continue
			}
			resources[i].ResourceName = own
			for j, config := range r.Configs {
				if config.Name == "broker.id" || config.Name == "node.id" {
					r.Configs[j].Value = &own
					r.Configs[j].ConfigSynonyms = nil
				}
			}
			return
		}
	}
}

// alterOwnConfigs answers a change of the configs of this process, which a broker would refuse. Removing one
// succeeds, as tools remove throttles from every broker; setting one fails. It is nil for other requests.
func alterOwnConfigs(c *call) kmsg.Response {
	q, ok := c.request.(*kmsg.IncrementalAlterConfigsRequest)
	if !ok || len(q.Resources) != 1 || !c.isSelf(q.Resources[0].ResourceType, q.Resources[0].ResourceName) {
		return nil
	}
	out := q.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
	r := kmsg.NewIncrementalAlterConfigsResponseResource()
	r.ResourceType, r.ResourceName = q.Resources[0].ResourceType, q.Resources[0].ResourceName
	for _, config := range q.Resources[0].Configs {
		if config.Op != kmsg.IncrementalAlterConfigOpDelete {
			text := "broker " + r.ResourceName + " is only the controller and has no settings: " + config.Name + " can't be set"
			r.ErrorCode, r.ErrorMessage = int16(model.ErrInvalidRequest), &text
		}
	}
	out.Resources = append(out.Resources, r)
	return out
}
