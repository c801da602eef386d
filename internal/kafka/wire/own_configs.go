package wire

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// ownConfigs answers what Kafka's tools ask each broker about its own settings: this
// process is listed as a broker and has none. Another broker would refuse the
// question. Removing a setting succeeds, since it isn't there; making one fails.
// Nil: the request is about others.
func ownConfigs(c *call) kmsg.Response {
	self := c.conn.server.opt.Cluster().Self
	if self == nil {
		return nil
	}
	own := func(kind kmsg.ConfigResourceType, name string) bool {
		return kind == kmsg.ConfigResourceTypeBroker && name == strconv.Itoa(int(self.ID))
	}
	switch q := c.request.(type) {
	case *kmsg.DescribeConfigsRequest:
		if len(q.Resources) != 1 || !own(q.Resources[0].ResourceType, q.Resources[0].ResourceName) {
			return nil
		}
		out := q.ResponseKind().(*kmsg.DescribeConfigsResponse)
		r := kmsg.NewDescribeConfigsResponseResource()
		r.ResourceType, r.ResourceName = q.Resources[0].ResourceType, q.Resources[0].ResourceName
		out.Resources = append(out.Resources, r)
		return out
	case *kmsg.IncrementalAlterConfigsRequest:
		if len(q.Resources) != 1 || !own(q.Resources[0].ResourceType, q.Resources[0].ResourceName) {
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
	return nil
}
