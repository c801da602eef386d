package cli

import (
	"fmt"
	"strings"

	"kstate/model"
)

// A gauge identifies one of the Prometheus metrics that kstate check reports.
type gauge int

const (
	gaugeUp gauge = iota
	gaugeHealthy
	gaugeMayStop
	gaugeComplete
	gaugeAssumptions
	gaugeFindings
	gaugeKinds
	gaugeIgnored
	gaugePartitions
	gaugeUnknownPartitions
	gaugeUnknownTopics
	gaugeBrokers
	gaugeBrokerUp
	gaugeController
	gaugeControllerID
	gaugeControllerEpoch
	gaugeDeletions
	gaugeBlockedDeletions
	gaugeReassignments
	gaugeBlockedReassignments
	gaugeCluster
)

// gauges keep their names and labels: alert rules rely on them.
var gauges = [...]struct {
	name   string
	labels []string
	help   string
}{
	gaugeUp:                   {"kstate_up", nil, "1 if the check produced a result"},
	gaugeHealthy:              {"kstate_healthy", nil, "1 if nothing is wrong; omitted with --if-down"},
	gaugeMayStop:              {"kstate_may_stop_broker", []string{"broker"}, "1 if the brokers in --if-down are safe to stop together"},
	gaugeComplete:             {"kstate_check_complete", nil, "1 if kstate could read everything that the check needs"},
	gaugeAssumptions:          {"kstate_assumptions", nil, "1 if the result or the count of partitions below min.insync.replicas depends on an assumed broker config"},
	gaugeFindings:             {"kstate_findings", []string{"severity"}, "errors and warnings that are not ignored; each affected partition counts, even if kstate audit groups them"},
	gaugeKinds:                {"kstate_findings_by_kind", []string{"kind", "severity"}, "findings that are not ignored; kinds without findings are omitted"},
	gaugeIgnored:              {"kstate_ignored_findings", nil, "findings excluded by --ignore"},
	gaugePartitions:           {"kstate_partitions", []string{"problem"}, "partitions that are offline, under_replicated, under_min_isr or leader_not_preferred, whether ignored or not"},
	gaugeUnknownPartitions:    {"kstate_unknown_partitions", nil, "partitions whose state znode could not be read"},
	gaugeUnknownTopics:        {"kstate_unknown_topics", nil, "topics with an unreadable assignment or state znode"},
	gaugeBrokers:              {"kstate_brokers", []string{"state"}, "brokers that are live, dead (with replicas, but not registered) or unknown"},
	gaugeBrokerUp:             {"kstate_broker_up", []string{"broker"}, "1 if the broker is registered, 0 if it is down and has replicas"},
	gaugeController:           {"kstate_controller_active", nil, "1 if a broker is the controller, and no finding shows that it has stopped working"},
	gaugeControllerID:         {"kstate_controller_id", nil, "id of the controller"},
	gaugeControllerEpoch:      {"kstate_controller_epoch", nil, "controller epoch, which increases with each failover"},
	gaugeDeletions:            {"kstate_topic_deletions", nil, "topics that are marked for deletion"},
	gaugeBlockedDeletions:     {"kstate_topic_deletions_blocked", nil, "topics whose deletion is blocked"},
	gaugeReassignments:        {"kstate_reassignments", nil, "partitions that are being reassigned"},
	gaugeBlockedReassignments: {"kstate_reassignments_blocked", nil, "partitions that are being reassigned to a broker that is down"},
	gaugeCluster:              {"kstate_cluster_info", []string{"cluster_id"}, "always 1"},
}

// metrics collects the samples for each gauge in the Prometheus text format.
type metrics struct {
	cluster string // a label of every series, unless it is empty
	lines   [len(gauges)][]string
}

var labelEscapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

func labelPair(name, value string) string {
	return name + `="` + labelEscapes.Replace(model.Printable(value)) + `"`
}

// add takes a value for each label of the gauge.
func (m *metrics) add(g gauge, n int, values ...string) {
	var labels []string
	if m.cluster != "" {
		labels = append(labels, labelPair("cluster", m.cluster))
	}
	for i, label := range gauges[g].labels {
		labels = append(labels, labelPair(label, values[i]))
	}
	series := gauges[g].name
	if labels != nil {
		series += "{" + strings.Join(labels, ",") + "}"
	}
	m.lines[g] = append(m.lines[g], fmt.Sprintf("%s %d\n", series, n))
}

func (m *metrics) String() string {
	var b strings.Builder
	for i, g := range gauges {
		if len(m.lines[i]) > 0 {
			fmt.Fprintf(&b, "# HELP %s %s\n# TYPE %s gauge\n%s", g.name, g.help, g.name, strings.Join(m.lines[i], ""))
		}
	}
	return b.String()
}

func oneIf(yes bool) int {
	if yes {
		return 1
	}
	return 0
}
