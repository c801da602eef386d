package admin

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// Most changes are written to ZooKeeper, but some are sent to the controller as a request in Kafka's protocol. These
// are planned from the znodes like any other. The plan only describes the request, and an Operation sends it.

// A changeRoute says how a change reaches the controller. It is either the addresses of the brokers to which kstate
// sends a request, or one of the constants below. A plan shows a request's route after the word "via".
type changeRoute = string

const (
	viaZooKeeper changeRoute = ""                             // kstate writes a znode
	viaTool      changeRoute = "kafka-reassign-partitions.sh" // the operator runs Kafka's tool
	viaEngine    changeRoute = "kstate's own controller"      // kstate calls the Engine
	viaAnyBroker changeRoute = "the brokers"                  // planned from a saved snapshot, and never sent
)

// isRouteToBrokers reports whether kstate itself sends a request to brokers.
func isRouteToBrokers(via changeRoute) bool {
	switch via {
	case viaZooKeeper, viaTool, viaEngine:
		return false
	}
	return true
}

// addRequest describes a request in the plan, with a title and one line for each partition. A plan that runs in
// batches may describe several requests, but only the first is stored in Plan.ControllerRequest.
func (d *draft) addRequest(title string, via changeRoute, lines []string, request model.Request) {
	p := d.plan
	var heading []string
	if p.ControllerRequest == nil {
		p.ControllerRequest = request
		heading = []string{title, "via " + via}
	} else {
		heading = []string{"then " + title}
	}

	// The audit log gets all the lines, and the operator sees the first few.
	p.auditRequest = slices.Concat(p.auditRequest, heading, lines)
	p.Request = slices.Concat(p.Request, heading, lines[:min(len(lines), maxListed)])
	if len(lines) > maxListed {
		p.Request = append(p.Request, fmt.Sprintf("and %d more", len(lines)-maxListed))
	}
}

// What the operator can do if the controller is too old for a request.
const (
	// adviceUseZooKeeper is for a change that a znode can request too.
	adviceUseZooKeeper = "leave out --bootstrap-server, so that kstate writes to ZooKeeper"
	// adviceAbandonMoves is for the cancellation of a reassignment.
	adviceAbandonMoves = "wait for it, or abandon all moves: delete " + znode.ReassignPartitionsPath +
		", then move the controller. The partitions will then keep both their old and new replicas"
)

// checkRequestSupported refuses the plan and reports false if the controller is too old for a request. Both of
// kstate's requests came with Kafka 2.4: AlterPartitionReassignments, and ElectLeaders with an election type.
//
// The purpose is a phrase such as "to reassign partitions" or "for an unclean election".
func (d *draft) checkRequestSupported(via changeRoute, purpose, advice string) bool {
	if !isRouteToBrokers(via) {
		return true
	}

	const checkName = "the controller supports the request"
	switch releases := d.controllerReleases(); {
	case isSurelyBefore24(releases):
		d.refuse(checkName, "Kafka before 2.4 has no request %s, and the controller runs %s: %s",
			purpose, releases, advice)
		return false
	case mayBeBefore24(releases):
		d.warn("the request %s needs Kafka 2.4, and the controller's release is unknown (%s). If it is older, %s",
			purpose, releases, advice)
	}
	return true
}

// isSurelyBefore24 reports whether every release in the range is older than Kafka 2.4.
func isSurelyBefore24(releases model.ReleaseRange) bool { return releases.Lacks(model.IBP_2_4_IV0) }

// mayBeBefore24 reports whether some release in the range is older than Kafka 2.4.
func mayBeBefore24(releases model.ReleaseRange) bool { return !releases.Has(model.IBP_2_4_IV0) }

// controllerReleases returns the range of releases that the controller may run. It can be narrower
// than that of the whole cluster, for example in the middle of an upgrade.
func (d *draft) controllerReleases() model.ReleaseRange {
	z := d.get(znode.ControllerPath)
	if z.Missing {
		return d.releases()
	}
	controller, err := znode.DecodeControllerRegistration(z.Path, z.Data)
	if err != nil {
		return d.releases()
	}

	// A controller without a broker is another kstate process, which accepts every request.
	if controller.Brokerless {
		var anyRelease model.ReleaseRange
		return anyRelease.Since(model.LatestIBP)
	}

	response := d.planner.brokerResponses().Brokers[controller.Broker]
	if response == nil || response.Newest == model.NoIBP {
		return d.releases() // the controller's broker has not revealed its release
	}
	return model.ReleaseRange{Oldest: response.Oldest, Newest: response.Newest}
}

// checkSameCluster refuses a finished plan unless the brokers at addresses have reported ZooKeeper's cluster ID.
func (p *Plan) checkSameCluster(reportedID, addresses string) {
	const checkName = "the brokers belong to this cluster"
	if reportedID != p.ClusterID {
		p.refuseAndClear(checkName, fmt.Sprintf(
			"%s belongs to cluster %s, but ZooKeeper belongs to %s; check the addresses",
			addresses, reportedID, p.ClusterID))
		return
	}
	p.addPassedCheck(checkName, fmt.Sprintf("%s belongs to cluster %s", addresses, reportedID))
}
