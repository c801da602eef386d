package ui

import (
	"cmp"
	"strings"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// brokerModes are the states of the third graph, in the order in which a broker goes through them.
var brokerModes = [][2]string{{"zookeeper", "ZooKeeper"}, {"hybrid", "hybrid"}, {"kraft", "KRaft"}}

const modeBoxRows = 3

// drawMigration shows a migration to KRaft above the views that it belongs to, and returns the rest of the area.
func (d *dashboard) drawMigration(a area) area {
	f := d.frame
	m := cmp.Or(f.Attention, &model.Attention{}).Migration
	least, belongs := map[view]int{&d.home: logHeight + 2, &d.brokers: logHeight, &d.graphs: graph.Tiny().Height() + narrationHeight + 1}[d.view]
	if m == nil || !m.Exists || !belongs || d.zoomed {
		return a
	}
	phase, next := wrapText(strong, m.Text, a.w, 0), wrap(line{{faint, "Next: "}, {plain, m.Next}}, a.w, len("Next: "))
	if most := max(2, a.h/4); len(next) > most {
		next = append(next[:most-1], line{{faint, "      … kstate migrate status says the rest"}})
	}
	if len(phase) > 1 || a.h < viewHeight-2 { // the title has its name
		phase = nil
	}
	h := 1 + len(phase) + modeBoxRows + len(next)
	if a.h-h < least {
		return a
	}
	info := strings.Join(m.Phases, " or ")
	if isStale(f) {
		info += ", when the connection was lost"
	} else if m.Since > 0 && info == "waiting" {
		info += " for " + ageText(f.Now-m.Since)
	}
	pane := a.sub(0, 0, a.w, h).title("Migration to KRaft", false, info)
	pane.putLines(phase)
	drawModes(pane.below(len(phase)), m)
	pane.below(len(phase) + modeBoxRows).putLines(next)
	return a.below(h)
}

func drawModes(a area, m *model.Migration) {
	const arrow, aside = "──►", 8
	w := min((a.w-aside-2*width(arrow))/len(brokerModes), 36)
	for i, mode := range brokerModes {
		x, ids := i*(w+width(arrow)), m.Brokers[mode[0]]
		if i > 0 {
			a.put(x-width(arrow), 1, border, arrow)
		}
		switch box := a.sub(x, 0, w, modeBoxRows).frame(mode[1], nil); {
		case m.Brokers["unknown"] != nil:
			box.put(0, 0, faint, "not known")
		case ids == nil:
			box.put(0, 0, faint, "0")
		default:
			box.put(box.put(0, 0, strong, itoa(len(ids))), 0, plain, "  "+brokersText(ids))
		}
	}
	if down := m.Brokers["down"]; down != nil {
		a.put(len(brokerModes)*(w+width(arrow))-2, 1, bad, itoa(len(down))+" down")
	}
}
