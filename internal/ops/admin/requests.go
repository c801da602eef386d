package admin

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// A change that is sent to the controller over Kafka's protocol is planned from the znodes, like any
// other. The plan only describes the request, and an Operation sends it.
//
// Throughout the package, an argument named via gives the route of a change. It is viaZooKeeper,
// viaEngine, viaTool, or else the addresses of the brokers that get the request.

// viaZooKeeper is the route of a change that is written as a znode.
const viaZooKeeper = ""

// maxListed is how many partitions or topics a request or a message lists before it counts the rest.
const maxListed = 10

// addRequest describes a request in the plan, with a title and one line for each partition. The
// operator sees the first few lines, and the audit log gets all of them. Only a plan's first request
// is stored in Plan.Ask.
func (d *draft) addRequest(title, via string, lines []string, request model.Request) {
	p := d.plan
	heading := []string{"then " + title}
	if p.Ask == nil {
		p.Ask = request
		heading = []string{title, "via " + via}
	}
	p.auditRequest = slices.Concat(p.auditRequest, heading, lines)

	p.Request = slices.Concat(p.Request, heading, lines[:min(len(lines), maxListed)])
	if len(lines) > maxListed {
		p.Request = append(p.Request, fmt.Sprintf("and %d more", len(lines)-maxListed))
	}
}

// These are the alternatives that checkRequestSupported offers for a change that a znode can request
// too, and for a cancellation.
const (
	adviceUseZooKeeper = "leave out --bootstrap-server, so that kstate writes to ZooKeeper"
	adviceAbandonMoves = "wait for it, or abandon all moves: delete " + znode.ReassignPartitionsPath +
		", then move the controller. The partitions will then keep both their old and new replicas"
)

// checkRequestSupported refuses the plan and reports false if the controller is too old for a request.
// The refusal names the request's purpose and an alternative. Both of kstate's requests came with Kafka
// 2.4: AlterPartitionReassignments, and ElectLeaders with an election type.
func (d *draft) checkRequestSupported(via, purpose, alternative string) bool {
	if via == viaZooKeeper || via == viaEngine || via == viaTool {
		return true
	}

	releases := d.controllerReleases()
	if releases.Lacks(model.IBP_2_4_IV0) {
		d.refuse("the controller supports the request", "Kafka before 2.4 has no request %s, and the controller runs %s: %s",
			purpose, releases, alternative)
		return false
	}
	if !releases.Has(model.IBP_2_4_IV0) {
		d.warn("the request %s needs Kafka 2.4, and the controller's release is unknown (%s). If it is older, %s",
			purpose, releases, alternative)
	}
	return true
}

// controllerReleases returns the range of releases that the controller may run. It can be narrower
// than that of the whole cluster, for example in the middle of an upgrade.
func (d *draft) controllerReleases() model.ReleaseRange {
	z := d.get(znode.ControllerPath)
	controller, err := znode.DecodeControllerRegistration(z.Path, z.Data)
	if err != nil || z.Missing {
		return d.releases()
	}

	// Another kstate accepts every request, whatever the brokers run.
	if controller.Brokerless {
		return model.ReleaseRange{}.Since(model.LatestIBP)
	}
	if b := d.planner.brokerResponses().Brokers[controller.Broker]; b != nil && b.Newest != model.NoIBP {
		return model.ReleaseRange{Oldest: b.Oldest, Newest: b.Newest}
	}
	return d.releases()
}

// SameCluster refuses p unless the brokers and ZooKeeper belong to the same cluster. The id argument
// is the cluster ID reported by the brokers at address via.
func (p *Plan) SameCluster(id, via string) {
	const what = "the brokers belong to this cluster"
	saw := fmt.Sprintf("%s belongs to cluster %s", via, id)
	if id != p.ClusterID {
		p.refuseAndClear(what, fmt.Sprintf("%s, but ZooKeeper belongs to %s; check the addresses", saw, p.ClusterID))
		return
	}
	p.pass(what, saw)
}

func reassignmentLine(tp model.TopicPartition, from, to []int32) string {
	return reassignmentResult(tp, from, to).String()
}

func reassignmentResult(tp model.TopicPartition, from, to []int32) command.Expectation {
	return command.ExpectationFor(tp, fmt.Sprintf("replicas %s -> %s", model.JoinIDs(from), model.JoinIDs(to)))
}

// topicsOf returns the topics of the partitions, sorted and without duplicates.
func topicsOf(partitions []model.TopicPartition) []string {
	var topics []string
	for _, tp := range partitions {
		topics = append(topics, tp.Topic)
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

// These explain why the other elections can't be requested, and what to do instead.
const (
	noOfflineElection = "an offline election can't be requested. The controller runs one automatically when a leader " +
		"fails or a broker in the ISR starts. For advice, run kstate why partition. If you accept data loss, " +
		"pass --strategy unclean"
	noReassignElection = "this election runs as part of a reassignment, so use kstate reassign. " +
		"When the old leader is removed, the first new replica becomes the leader"
	noShutdownElection = "this election runs as part of a controlled shutdown. " +
		"Stop the broker (SIGTERM, kafka-server-stop), and the controller will elect new leaders"
)

// WhyElectionUnavailable explains why an election with strategy s can't be requested on a live cluster
// and what to do instead. It returns "" if the election can be requested.
func WhyElectionUnavailable(s model.Strategy) string {
	switch s {
	case model.PreferredStrategy, model.OfflineUncleanStrategy:
		return ""
	case model.OfflineStrategy:
		return noOfflineElection
	case model.ReassignStrategy:
		return noReassignElection
	}
	return noShutdownElection
}
