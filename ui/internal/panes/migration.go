package panes

import (
	"cmp"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// brokerModes are the states of the third graph, in the order in which a broker goes through them.
var brokerModes = [][2]string{{"zookeeper", "ZooKeeper"}, {"hybrid", "hybrid"}, {"kraft", "KRaft"}}

const modeBoxRows = 3

// A MigrationPane shows the progress of a migration to KRaft. The zero value has height 0 and draws nothing.
type MigrationPane struct {
	*model.Migration
	info        string
	phase, next []line
}

// NewMigrationPane lays out the migration pane within an area of w by h cells, which the pane shares with a
// view. The description of the migration phase gets its own row only on a tall screen (isTall).
func NewMigrationPane(f *model.Frame, w, h int, isTall bool) MigrationPane {
	m := cmp.Or(f.Attention, &model.Attention{}).Migration
	if m == nil || !m.Exists {
		return MigrationPane{}
	}
	w -= canvas.Margin
	p := MigrationPane{Migration: m, info: strings.Join(m.Phases, " or ")}
	p.next = canvas.Wrap(line{{faint, "Next: "}, {plain, m.Next}}, w, len("Next: "))
	if most := max(2, h/4); len(p.next) > most {
		p.next = append(p.next[:most-1], line{{faint, "      … run kstate migrate status for the rest"}})
	}
	if canvas.Width(m.Text) <= w && isTall { // otherwise the title has its name
		p.phase = []line{{{strong, m.Text}}}
	}
	if facts.IsStale(f) {
		p.info += ", when the connection was lost"
	} else if m.Since > 0 && p.info == "waiting" {
		p.info += " for " + words.AgeText(f.Now-m.Since)
	}
	return p
}

func (p *MigrationPane) Height() int {
	if p.Migration == nil {
		return 0
	}
	return 1 + len(p.phase) + modeBoxRows + len(p.next)
}

func (p *MigrationPane) Draw(a area) {
	if p.Migration == nil {
		return
	}
	a = a.Pane("Migration to KRaft", false, p.info)
	a.Take(len(p.phase)).PutLines(p.phase)
	if a.H >= modeBoxRows {
		drawModes(a.Take(modeBoxRows), p.Migration)
	}
	a.PutLines(p.next)
}

func drawModes(a area, m *model.Migration) {
	const arrow, aside = "──►", 8
	w := min((a.W-aside-2*canvas.Width(arrow))/len(brokerModes), 36)
	for i, mode := range brokerModes {
		x, ids := i*(w+canvas.Width(arrow)), m.Brokers[mode[0]]
		if i > 0 {
			a.Put(x-canvas.Width(arrow), 1, border, arrow)
		}
		switch box := a.Sub(x, 0, w, modeBoxRows).Frame(mode[1], nil); {
		case m.Brokers["unknown"] != nil:
			box.Put(0, 0, faint, "unknown")
		case ids == nil:
			box.Put(0, 0, faint, "0")
		default:
			box.Put(box.Put(0, 0, strong, itoa(len(ids))), 0, plain, "  "+words.BrokersText(ids))
		}
	}
	if down := m.Brokers["down"]; down != nil {
		a.Put(len(brokerModes)*(w+canvas.Width(arrow))-2, 1, bad, itoa(len(down))+" down")
	}
}
