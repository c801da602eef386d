package admin

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// Most changes are written to ZooKeeper, but some are sent to the controller as a request in Kafka's protocol. These
// are planned from the znodes like any other. The plan only describes the request, and an Operation sends it.
//
// Throughout the package, an argument named via gives the route of a change, which is one of:
//   - viaZooKeeper: kstate writes a znode
//   - viaEngine: kstate is the controller, and handles the request itself
//   - viaTool: the operator runs kafka-reassign-partitions.sh
//   - the addresses of the brokers to which kstate sends the request

// viaZooKeeper is the route of a change that is written as a znode.
const viaZooKeeper = ""

// addRequest describes a request in the plan, with a title and one line for each partition. A plan that runs in
// batches may describe several requests, but only the first is stored in Plan.ControllerRequest.
func (d *draft) addRequest(title, via string, lines []string, request model.Request) {
	p := d.plan
	var heading []string
	if isFirst := p.ControllerRequest == nil; isFirst {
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
func (d *draft) checkRequestSupported(via, purpose, advice string) bool {
	sendsToBrokers := via != viaZooKeeper && via != viaEngine && via != viaTool
	if !sendsToBrokers {
		return true
	}

	const checkName = "the controller supports the request"
	switch releases := d.controllerReleases(); {
	case releases.Lacks(model.IBP_2_4_IV0):
		d.refuse(checkName, "Kafka before 2.4 has no request %s, and the controller runs %s: %s",
			purpose, releases, advice)
		return false
	case !releases.Has(model.IBP_2_4_IV0): // the range has both older and newer releases
		d.warn("the request %s needs Kafka 2.4, and the controller's release is unknown (%s). If it is older, %s",
			purpose, releases, advice)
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

	// A controller without a broker is another kstate process, which accepts every request.
	if controller.Brokerless {
		return model.ReleaseRange{}.Since(model.LatestIBP)
	}

	response := d.planner.brokerResponses().Brokers[controller.Broker]
	if response == nil || response.Newest == model.NoIBP {
		return d.releases() // the controller's broker has not revealed its release
	}
	return model.ReleaseRange{Oldest: response.Oldest, Newest: response.Newest}
}

// checkSameCluster refuses p unless ZooKeeper has the cluster ID that the brokers at address via have reported.
func (p *Plan) checkSameCluster(reportedID, via string) {
	const checkName = "the brokers belong to this cluster"
	if reportedID != p.ClusterID {
		p.refuseAndClear(checkName, fmt.Sprintf(
			"%s belongs to cluster %s, but ZooKeeper belongs to %s; check the addresses", via, reportedID, p.ClusterID))
		return
	}
	p.addPassedCheck(checkName, fmt.Sprintf("%s belongs to cluster %s", via, reportedID))
}
