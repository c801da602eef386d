package debugger_test

import (
	"fmt"
	"strings"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file has the changes that can happen to a simulated cluster of the twin test (see twin_test.go). They
// make no random choices, so the same change can be applied to both twins. twin_changes_test.go draws them at
// random.

type clusterChange struct {
	text            string // describes it in the trace
	do              func(*twinCluster)
	affectsRequests bool // it makes or removes a request to the controller
}

func newChange(text string, do func(*twinCluster)) clusterChange {
	return clusterChange{text: text, do: do}
}

// Brokers.

// brokerChange returns a change that calls do for a broker. what completes the sentence "broker 1 ...".
func brokerChange(id int32, what string, do func(*twinCluster, int32)) clusterChange {
	return newChange(fmt.Sprintf("broker %d %s", id, what), func(c *twinCluster) { do(c, id) })
}

func brokerStart(id int32) clusterChange { return brokerChange(id, "starts", (*twinCluster).start) }
func brokerKill(id int32) clusterChange  { return brokerChange(id, "is killed", (*twinCluster).kill) }

func brokerPowerLoss(id int32) clusterChange {
	return brokerChange(id, "loses power", (*twinCluster).cutPower)
}

func brokerSessionExpiry(id int32) clusterChange {
	return brokerChange(id, "gets a new session", (*twinCluster).renewSession)
}

var (
	replicateLogs  = newChange("the followers fetch, and the leaders change their ISRs", (*twinCluster).replicate)
	produceRecords = newChange("a record is written", (*twinCluster).produce)
)

// Clients.

func clientRequest(what string, request model.Request) clusterChange {
	return clusterChange{
		text:            "a client asks for " + what,
		do:              func(c *twinCluster) { c.sendAdminRequest(request) },
		affectsRequests: true,
	}
}

func deleteTopicRequest(topic string) model.Request {
	return &model.DeleteTopics{
		Version:  5,
		Mutation: model.Mutation{TimeoutMillis: 60_000},
		Topics:   []model.TopicOrID{{Topic: topic}},
	}
}

func topicCreation(topic string, replicas []int32) clusterChange {
	text := fmt.Sprint(topic, " is created if it is missing, on ", replicas)
	return newChange(text, func(c *twinCluster) { c.createTopic(topic, replicas) })
}

func topicUncleanSetting(topic string, enabled bool) clusterChange {
	text := fmt.Sprintf("unclean election is set to %t for %s", enabled, topic)
	return newChange(text, func(c *twinCluster) { c.setTopicUnclean(topic, enabled) })
}

func defaultUncleanSetting(enabled bool) clusterChange {
	text := fmt.Sprintf("unclean election is set to %t by default", enabled)
	return newChange(text, func(c *twinCluster) { c.setDefaultUnclean(enabled) })
}

func znodeCreation(path string, data []byte) clusterChange {
	return clusterChange{
		text:            fmt.Sprintf("%s is created with %s", path, data),
		do:              func(c *twinCluster) { c.createZnode(path, data) },
		affectsRequests: isRequestZnode(path),
	}
}

func znodeDeletion(path string) clusterChange {
	return clusterChange{
		text:            path + " is deleted",
		do:              func(c *twinCluster) { c.deleteZnode(path) },
		affectsRequests: isRequestZnode(path),
	}
}

func isRequestZnode(path string) bool { return strings.HasPrefix(path, "/admin") }

// The controller and its ZooKeeper calls. If world.Fault returns a result for a call, that call is not performed.

var rivalTakeover = newChange("a rival takes over", func(c *twinCluster) {
	c.store.Apply(noZKSession, server.Set(znode.ControllerPath, rivalRegistration(), server.AnyVersion))
})

var controllerSessionExpiry = newChange("the session expires", func(c *twinCluster) { c.world.Expire() })

var sessionExpiryAtNextTakeover = newChange("the session expires at the next takeover", func(c *twinCluster) {
	c.world.Fault = func(call *model.Call) *model.Result {
		if call.Purpose != "take_over" {
			return nil
		}
		c.world.Fault = nil
		c.world.Expire()
		return &model.Result{Code: model.CodeSessionExpired}
	}
})

// failNextStateWrite makes the controller's next write to a partition state znode fail with code.
func failNextStateWrite(code model.Code) clusterChange {
	return newChange(fmt.Sprint("the next write of a state gets ", code), func(c *twinCluster) {
		c.world.Fault = func(call *model.Call) *model.Result {
			if !call.Writes() || !isStateWrite(call.Ops[0]) {
				return nil
			}
			c.world.Fault = nil

			failed := &model.Result{Ops: make([]model.OpResult, len(call.Ops))}
			for i := range failed.Ops {
				failed.Ops[i].Code = code
			}
			return failed
		}
	})
}
