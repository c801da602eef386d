package cli

import (
	"fmt"
	"strings"

	"kstate/internal/util/text"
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

// gauges describes each gauge. Alert rules rely on the names and labels, so they must not change.
var gauges = [...]struct {
	name   string
	labels []string
	help   string
}{
	// The result of the check.
	gaugeUp:          {name: "kstate_up", help: "1 if the check produced a result"},
	gaugeHealthy:     {name: "kstate_healthy", help: "1 if the check is complete and nothing is wrong; omitted with --if-down"},
	gaugeMayStop:     {name: "kstate_may_stop_broker", labels: []string{"broker"}, help: "1 if the brokers in --if-down are safe to stop together"},
	gaugeComplete:    {name: "kstate_check_complete", help: "1 if kstate could read everything that the check needs"},
	gaugeAssumptions: {name: "kstate_assumptions", help: "1 if the result or the count of partitions below min.insync.replicas depends on an assumed broker config"},

	// Findings.
	gaugeFindings: {name: "kstate_findings", labels: []string{"severity"}, help: "errors and warnings that are not ignored; each affected partition counts, even if kstate audit groups them"},
	gaugeKinds:    {name: "kstate_findings_by_kind", labels: []string{"kind", "severity"}, help: "findings that are not ignored; kinds without findings are omitted"},
	gaugeIgnored:  {name: "kstate_ignored_findings", help: "findings excluded by --ignore"},

	// Partitions and topics.
	gaugePartitions:        {name: "kstate_partitions", labels: []string{"problem"}, help: "partitions that are offline, under_replicated, under_min_isr or leader_not_preferred, whether ignored or not"},
	gaugeUnknownPartitions: {name: "kstate_unknown_partitions", help: "partitions whose state znode could not be read"},
	gaugeUnknownTopics:     {name: "kstate_unknown_topics", help: "topics with an unreadable assignment or state znode"},

	// Brokers and the controller.
	gaugeBrokers:         {name: "kstate_brokers", labels: []string{"state"}, help: "brokers that are live, dead (with replicas, but not registered) or unknown"},
	gaugeBrokerUp:        {name: "kstate_broker_up", labels: []string{"broker"}, help: "1 if the broker is registered, 0 if it is down and has replicas"},
	gaugeController:      {name: "kstate_controller_active", help: "1 if a broker is the controller, and no finding shows that it has stopped working"},
	gaugeControllerID:    {name: "kstate_controller_id", help: "id of the controller"},
	gaugeControllerEpoch: {name: "kstate_controller_epoch", help: "controller epoch, which increases with each failover"},

	// Changes in progress.
	gaugeDeletions:            {name: "kstate_topic_deletions", help: "topics that are marked for deletion"},
	gaugeBlockedDeletions:     {name: "kstate_topic_deletions_blocked", help: "topics whose deletion is blocked"},
	gaugeReassignments:        {name: "kstate_reassignments", help: "partitions that are being reassigned"},
	gaugeBlockedReassignments: {name: "kstate_reassignments_blocked", help: "partitions that are being reassigned to a broker that is down"},

	gaugeCluster: {name: "kstate_cluster_info", labels: []string{"cluster_id"}, help: "always 1"},
}

// metrics collects the samples for each gauge in the Prometheus text format.
type metrics struct {
	clusterLabel string                // the "cluster" label of every series; omitted if empty
	samples      [len(gauges)][]string // the samples of each gauge
}

// add records a sample. labelValues must have one value for each of the gauge's labels.
func (m *metrics) add(g gauge, n int, labelValues ...string) {
	var labels []string
	if m.clusterLabel != "" {
		labels = append(labels, labelPair("cluster", m.clusterLabel))
	}
	for i, name := range gauges[g].labels {
		labels = append(labels, labelPair(name, labelValues[i]))
	}

	series := gauges[g].name
	if len(labels) > 0 {
		series += "{" + strings.Join(labels, ",") + "}"
	}
	m.samples[g] = append(m.samples[g], fmt.Sprintf("%s %d\n", series, n))
}

// String returns the samples grouped by gauge. It omits gauges without samples.
func (m *metrics) String() string {
	var b strings.Builder
	for i, g := range gauges {
		if len(m.samples[i]) > 0 {
			fmt.Fprintf(&b, "# HELP %s %s\n# TYPE %s gauge\n%s", g.name, g.help, g.name, strings.Join(m.samples[i], ""))
		}
	}
	return b.String()
}

var labelEscapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

func labelPair(name, value string) string {
	return name + `="` + labelEscapes.Replace(text.Printable(value)) + `"`
}

func oneIf(yes bool) int {
	if yes {
		return 1
	}
	return 0
}
