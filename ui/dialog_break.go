package ui

import "kstate/ui/internal/words"

// A breakPage describes one page of the "Break or repair" menu. That menu has everything that can
// be done to the brokers and the controller of the lab, kstate's simulated cluster.
type breakPage struct {
	name     string
	disabled func(*dashboard) string // returns why the page is unavailable, or ""
	make     func(*dashboard) *menu
}

// The indexes into breakPages.
const (
	brokersPage = iota
	controllerPage
	faultsPage
	settingsPage
	znodesPage
)

var breakPages = [...]breakPage{
	brokersPage:    {name: "Brokers", disabled: labOnly, make: brokerFailures},
	controllerPage: {name: "Controller", disabled: labOnly, make: controllerFailures},
	faultsPage:     {name: "Faults", disabled: noFaults, make: faultMenu},
	settingsPage:   {name: "Configuration", disabled: labOnly, make: settingsMenu},
	znodesPage:     {name: "Znodes", disabled: labOnly, make: znodeMenu},
}

// breakMenuAt returns a constructor for the "Break or repair" menu that opens it on startPage. Other
// pages are left out if they are unavailable, so in control mode the menu has only the faults.
func breakMenuAt(startPage int) func(*dashboard) dialog {
	return func(d *dashboard) dialog {
		tabs := &tabbed{name: "Break or repair"}
		for i, page := range breakPages {
			if i == startPage {
				tabs.at = len(tabs.pages)
			}
			if i == startPage || page.disabled(d) == "" {
				tabs.add(page.name, page.make(d))
			}
		}
		return tabs
	}
}

// newFailure returns the "Break or repair" menu, open on the page that is about the selected row.
func newFailure(d *dashboard) dialog {
	if words.HasPartition(d.row()) {
		return breakMenuAt(controllerPage)(d)
	}
	return breakMenuAt(brokersPage)(d)
}
