package wire

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// unknownBrokerEpoch stands in for the broker epoch that ControlledShutdown lacks before version 2.
const unknownBrokerEpoch = -1

// controlledShutdownAPI handles ControlledShutdown.
func controlledShutdownAPI() api {
	return controllerAPI(upToVersion(3), controlledShutdownToController, controlledShutdownToClient)
}

func controlledShutdownToController(c *call, q *kmsg.ControlledShutdownRequest) (model.Request, kmsg.Response) {
	if !c.allowedOnCluster(security.ClusterAction) {
		return nil, errorResponse(q, clusterDeniedCode, clusterDeniedText)
	}

	request := &model.ControlledShutdown{BrokerID: q.BrokerID, BrokerEpoch: q.BrokerEpoch}
	if q.Version < 2 {
		request.BrokerEpoch = unknownBrokerEpoch
	}
	return request, nil
}

func controlledShutdownToClient(_ *call, q *kmsg.ControlledShutdownRequest, a *model.ControlledShutdownResponse) kmsg.Response {
	out := q.ResponseKind().(*kmsg.ControlledShutdownResponse)
	out.ErrorCode = int16(a.Error)
	for _, tp := range a.Remaining {
		p := kmsg.NewControlledShutdownResponsePartitionsRemaining()
		p.Topic = tp.Topic
		p.Partition = tp.Partition
		out.PartitionsRemaining = append(out.PartitionsRemaining, p)
	}
	return out
}
