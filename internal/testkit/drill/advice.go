package drill

import (
	"encoding/json"
	"slices"
	"strings"
)

// This file gets the advice that the operator follows. It usually comes from kstate audit on the live cluster.

// replaceAdvice replaces the advice in an inspection if the round takes it from the dashboard or from an export.
func (r *round) replaceAdvice(seen *inspection) {
	switch {
	case seen.isHealthy():
	case r.standIn != noBroker:
		seen.audit.Advice = r.adviceOnExport()
	case r.site.onDashboard:
		seen.audit.Advice = r.adviceOnDashboard(seen.state)
	}
}

func (r *round) adviceOnExport() []remedy {
	export := r.runKstate(append([]string{"export", "--out", "-"}, r.connectionFlags()...))
	file := r.saveExportWithController(export.stdout, r.standIn)
	r.logf("audit of the export: %v", r.runKstate([]string{"audit", "--tree", file}))

	var report auditReport
	result := r.runKstate([]string{"audit", "--json", "--tree", file})
	must(r.t, json.Unmarshal([]byte(result.stdout), &report))
	for i := range report.Advice {
		r.fillInAddress(&report.Advice[i])
	}
	return report.Advice
}

func (r *round) adviceOnDashboard(state zkState) []remedy {
	advice := []remedy{}
	for _, offered := range r.dashboard.advice(state) {
		fix := r.toRemedy(offered)
		r.fillInAddress(&fix)
		advice = append(advice, fix)
	}
	r.logf("dashboard: %v", advice)
	return advice
}

// fillInAddress completes the commands of kstate's that lack only ZooKeeper's address.
func (r *round) fillInAddress(first *remedy) {
	for fix := first; fix != nil; fix = fix.Else {
		for i := range fix.Order {
			s := &fix.Order[i]
			argv := strings.Fields(strings.TrimSuffix(s.Command, " --zookeeper ..."))
			isKstate := len(argv) > 0 && argv[0] == "kstate"
			if s.Action == stepOther && isKstate && !slices.Contains(argv, "...") {
				s.Action = stepRun
				s.Argv = append(argv, "--zookeeper", r.zkConnect)
			}
		}
	}
}
