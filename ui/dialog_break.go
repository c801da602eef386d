package ui

import (
	"slices"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"
)

// breakPage is one page of the menu that breaks and repairs things.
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
	settingsPage:   {"Settings", labOnly, settingsMenu},
	znodesPage:     {"Znodes", labOnly, znodeMenu},
}

// breakMenu has all that can be done to a lab's brokers and controller. In control mode it has only the faults.
type breakMenu struct {
	*menu
	names []string
	menus []*menu
}

// breakMenuAt opens the menu on a page.
func breakMenuAt(page int) func(*dashboard) dialog {
	return func(d *dashboard) dialog {
		b := &breakMenu{}
		for i, p := range breakPages {
			if p.disabled(d) != "" && i != page {
				continue
			}
			b.names, b.menus = append(b.names, p.name), append(b.menus, p.make(d))
			if i == page {
				b.menu = b.menus[len(b.menus)-1]
			}
		}
		return b
	}
}

// newFailure opens the menu on the page that is about the selected row.
func newFailure(d *dashboard) dialog {
	if hasPartition(d.row()) {
		return breakMenuAt(controllerPage)(d)
	}
	return breakMenuAt(brokersPage)(d)
}

func (b *breakMenu) title() string { return "Break or repair" }

// size is that of the largest page, so that their names stay in place.
func (b *breakMenu) size(d *dashboard) (w, h int) {
	for _, m := range b.menus {
		_, rows := m.size(d)
		h = max(h, rows)
	}
	return menuWidth, h + 2
}

func (b *breakMenu) draw(a area, d *dashboard) {
	b.menu.draw(drawChoices(a, b.names, slices.Index(b.menus, b.menu), false).below(1), d)
}

func (b *breakMenu) press(d *dashboard, k tea.KeyPressMsg) outcome {
	if by := turnOf(k); by != 0 {
		b.menu = b.menus[(slices.Index(b.menus, b.menu)+by+len(b.menus))%len(b.menus)]
		return outcome{}
	}
	return b.menu.press(d, k)
}

func (b *breakMenu) keys() []key.Help {
	keys := b.menu.keys()
	if len(b.menus) > 1 {
		keys = slices.Insert(keys, len(keys)-1, key.Help{Key: "← →", Desc: "page"})
	}
	return keys
}
