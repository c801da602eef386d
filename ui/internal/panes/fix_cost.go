package panes

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/ui/internal/story"
)

// FixCost returns a short label that gives the main risk of fix x. For a harmless fix, the label
// says instead whether the fix was tested and how much of problem c it resolves.
func FixCost(x *model.Fix, c *model.Concern) span {
	switch {
	case len(x.Loses) > 0:
		text := "loses records from " + x.Loses[0]
		if more := len(x.Loses) + x.More - 1; more > 0 {
			text += fmt.Sprintf(" and %d more", more)
		}
		return span{bad, text}
	case x.Harm >= model.LosesRecords:
		return span{bad, "loses records"}
	case slices.ContainsFunc(x.Order, savesLogs):
		return span{warn, "may delete the last copy unless you save the logs"}
	case x.Harm != model.Harmless:
		return span{warn, "has a side effect"}
	case story.EndsPause(x.Act): // there is nothing to test
		return span{}
	case !x.Tried:
		return span{warn, "not tested"}
	case !x.Tested:
		return span{warn, "worked in simulation; may fail on real brokers"}
	case len(x.Helps) < c.Count-c.LeftOut:
		return span{good, fmt.Sprintf("tested on a copy: fixes %d of %d, no data loss", len(x.Helps), c.Count-c.LeftOut)}
	case len(x.Helps) < c.Count:
		return span{good, fmt.Sprintf("tested on a copy for %d of them: no data loss", len(x.Helps))}
	}
	return span{good, "tested on a copy: no data loss"}
}

func savesLogs(a model.Action) bool { return a.Kind == model.ActionSaveLogs }
