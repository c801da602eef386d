package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// The dashboard has two lists of findings. One is derived from the znodes. The other, "dashboard only",
// comes from what only a running kstate knows, such as the faults injected into its simulated brokers.

// MarkDashboardOnly marks each finding in list as one that can't be derived from the znodes. A finding
// that has no remedies yet gets the one in Rule.ManualRemedy, if any.
func MarkDashboardOnly(list []finding.Finding) {
	for i := range list {
		f := &list[i]
		f.DashboardOnly = true

		if manualRemedy := Of(f).ManualRemedy; manualRemedy != "" && f.Remedies == nil {
			f.Remedies = advise(manualRemedy)
		}
	}
}

// ShareRemedies gives each znode-based finding in list the remedies of the dashboardOnly findings that
// describe the same problem on the same broker. They are placed before its own remedies.
func ShareRemedies(list, dashboardOnly []finding.Finding) {
	for _, source := range dashboardOnly {
		subject := source.About()
		if subject.Kind != model.BrokerSubject {
			continue
		}

		for i := range list {
			f := &list[i]
			causedByInjectedFault := source.Is(LabFailure) && f.Is(BrokerOutOfAction...)
			sameProblem := f.Kind == source.Kind || causedByInjectedFault
			if sameProblem && !f.DashboardOnly && f.About() == subject {
				f.Remedies = slices.Concat(source.Remedies, f.Remedies)
			}
		}
	}
}
