package ui

import "kstate/ui/internal/words"

// A breakPage describes one page of the "Break or repair" menu.
type breakPage struct {
	name     string
	disabled func(*dashboard) string
	make     func(*dashboard) *menu
}

const (
	brokersPage = iota
	controllerPage
	faultsPage
	settingsPage
	znodesPage
)

var breakPages = [...]breakPage{
	brokersPage:    {"Brokers", labOnly, brokerFailures},
	controllerPage: {"Controller", labOnly, controllerFailures},
	faultsPage:     {"Faults", noFaults, faultMenu},
	settingsPage:   {"Configuration", labOnly, settingsMenu},
	znodesPage:     {"Znodes", labOnly, znodeMenu},
}

// breakMenuAt opens, on one of its pages, the menu of all that can be done to a lab's brokers and controller.
// In control mode it has only the faults.
func breakMenuAt(page int) func(*dashboard) dialog {
	return func(d *dashboard) dialog {
		t := &tabbed{name: "Break or repair"}
		for i, p := range breakPages {
			if i == page {
				t.at = len(t.pages)
			}
			if i == page || p.disabled(d) == "" {
				t.add(p.name, p.make(d))
			}
		}
		return t
	}
}

// newFailure opens the menu on the page that is about the selected row.
func newFailure(d *dashboard) dialog {
	if words.HasPartition(d.row()) {
		return breakMenuAt(controllerPage)(d)
	}
	return breakMenuAt(brokersPage)(d)
}
