package wire

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// allocateProducerIDsAPI handles AllocateProducerIds, by which a broker gets a block of producer IDs.
func allocateProducerIDsAPI() api {
	return controllerAPI(upToVersion(0), allocateProducerIDsToController, allocateProducerIDsToClient)
}

func allocateProducerIDsToController(c *call, q *kmsg.AllocateProducerIDsRequest) (model.Request, kmsg.Response) {
	if !c.allowedOnCluster(security.ClusterAction) {
		return nil, errorResponse(q, clusterDeniedCode, clusterDeniedText)
	}
	return &model.AllocateProducerIDs{BrokerID: q.BrokerID, BrokerEpoch: q.BrokerEpoch}, nil
}

func allocateProducerIDsToClient(_ *call, q *kmsg.AllocateProducerIDsRequest, a *model.AllocateProducerIDsResponse) kmsg.Response {
	out := q.ResponseKind().(*kmsg.AllocateProducerIDsResponse)
	out.ErrorCode = int16(a.Error)
	if a.Error == model.ErrNone {
		out.ProducerIDStart = a.Start
		out.ProducerIDLen = a.Len
	}
	return out
}
