package wire

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// controlledShutdownAPI: before version 2 it has no broker epoch.
func controlledShutdownAPI() api {
	return controllerAPI(0, 3,
		func(c *call, q *kmsg.ControlledShutdownRequest) (model.Request, kmsg.Response) {
			if !c.mayCluster(security.ClusterAction) {
				return nil, errorResponse(q, clusterDenied, clusterDeniedText)
			}
			ask := &model.ControlledShutdown{BrokerID: q.BrokerID, BrokerEpoch: q.BrokerEpoch}
			if q.Version < 2 {
				ask.BrokerEpoch = -1
			}
			return ask, nil
		},
		func(c *call, q *kmsg.ControlledShutdownRequest, a *model.ControlledShutdownResponse) kmsg.Response {
			out := q.ResponseKind().(*kmsg.ControlledShutdownResponse)
			out.ErrorCode = int16(a.Error)
			for _, tp := range a.Remaining {
				p := kmsg.NewControlledShutdownResponsePartitionsRemaining()
				p.Topic, p.Partition = tp.Topic, tp.Partition
				out.PartitionsRemaining = append(out.PartitionsRemaining, p)
			}
			return out
		})
}
