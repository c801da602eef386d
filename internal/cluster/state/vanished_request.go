package state

import (
	"slices"
	"time"

	"kstate/model"
)

// refusalTime is the time allowed for a controller with delete.topic.enable=false to remove a request.
const refusalTime = 5 * time.Second

// A VanishedRequest is a request to delete a topic that has disappeared while the topic is still there.
// ZooKeeper does not show who removed it: a controller with deletion disabled, or somebody else.
type VanishedRequest struct {
	CreatedAt  int64         // by ZooKeeper's clock; 0 if unknown
	PendingFor time.Duration // how long kstate saw the controller leave it in place

	Controller   model.Znode   // /controller
	SeenDeleting bool          // this controller was seen to work on the deletion of any topic
	Requests     []model.Znode // the requests that remain
}

// MayBeRefusal reports whether the controller may have removed the request. One with deletion disabled
// removes every request at once. Kafka: KafkaController.processTopicDeletion.
func (r VanishedRequest) MayBeRefusal() bool {
	if r.Controller.Missing || r.SeenDeleting || r.PendingFor >= refusalTime {
		return false
	}

	wasLeftInPlace := func(other model.Znode) bool {
		since := max(other.Stat.Ctime, r.Controller.Stat.Ctime)
		return r.CreatedAt-since >= refusalTime.Milliseconds()
	}
	return !slices.ContainsFunc(r.Requests, wasLeftInPlace)
}
