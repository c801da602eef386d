package panes

import (
	"strings"

	"kstate/internal/util/text"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// brokerModes lists the modes that a broker goes through during a migration, in order.
var brokerModes = []struct {
	key   string // in finding.Migration.Brokers
	title string
}{
	{"zookeeper", "ZooKeeper"},
	{"hybrid", "hybrid"},
	{"kraft", "KRaft"},
}

// modeBoxRows is the height of a mode's box, including its border.
const modeBoxRows = 3

// A MigrationPane shows the progress of a migration to KRaft. The zero value has height 0 and draws
// nothing. A full pane has the phase, the brokers in each mode and the operator's next step:
//
//	KRaft is in charge
//	╭─ ZooKeeper ──╮   ╭─ hybrid ─────╮   ╭─ KRaft ──────╮
//	│ 0            │──►│ 1  broker 2  │──►│ 1  broker 1  │ 1 down
//	╰──────────────╯   ╰──────────────╯   ╰──────────────╯
//	Next: restart broker 2
type MigrationPane struct {
	*finding.Migration

	titleInfo  string // names the phase in the title bar
	phaseLines []line // describes the phase; nil if there is no room
	nextLines  []line // says what to do next
}

// NewMigrationPane lays out the migration pane within an area of w by h cells, which the pane shares with a
// view. The description of the migration phase gets its own row only on a tall screen (isTall).
func NewMigrationPane(f *frame.Frame, w, h int, isTall bool) MigrationPane {
	if f.Attention == nil {
		return MigrationPane{}
	}
	migration := f.Attention.Migration
	if migration == nil || !migration.Exists {
		return MigrationPane{}
	}

	textWidth := w - canvas.Margin
	pane := MigrationPane{
		Migration: migration,
		titleInfo: migrationTitleInfo(f, migration),
		nextLines: nextStepLines(migration, textWidth, h),
	}
	if isTall && canvas.Width(migration.Text) <= textWidth {
		pane.phaseLines = []line{{{strong, migration.Text}}}
	}
	return pane
}

// migrationTitleInfo names the migration's phase, or the possible phases if several fit the evidence.
func migrationTitleInfo(f *frame.Frame, migration *finding.Migration) string {
	phase := strings.Join(migration.Phases, " or ")
	switch {
	case facts.IsStale(f):
		return phase + ", when the connection was lost"
	case phase == "waiting" && migration.Since > 0:
		return phase + " for " + words.AgeText(f.Now-migration.Since)
	}
	return phase
}

// nextStepLines wraps the advice on what to do next, and truncates it to about a quarter of h rows.
func nextStepLines(migration *finding.Migration, w, h int) []line {
	const label = "Next: "
	lines := canvas.Wrap(line{{faint, label}, {plain, migration.Next}}, w, len(label))

	maxRows := max(2, h/4)
	if len(lines) > maxRows {
		lines = append(lines[:maxRows-1], line{{faint, "      … run kstate migrate status for the rest"}})
	}
	return lines
}

func (p *MigrationPane) isEmpty() bool { return p.Migration == nil }

// Height returns the number of rows that the pane needs.
func (p *MigrationPane) Height() int {
	if p.isEmpty() {
		return 0
	}
	return titleRows + len(p.phaseLines) + modeBoxRows + len(p.nextLines)
}

// Draw draws the pane. It omits the boxes if the area has too few rows for them.
func (p *MigrationPane) Draw(a area) {
	if p.isEmpty() {
		return
	}

	a = a.Pane("Migration to KRaft", false, p.titleInfo)
	a.Take(len(p.phaseLines)).PutLines(p.phaseLines)
	if a.H >= modeBoxRows {
		drawModeBoxes(a.Take(modeBoxRows), p.Migration)
	}
	a.PutLines(p.nextLines)
}

// drawModeBoxes draws a box with the brokers in each mode, followed by the number of brokers that are down.
func drawModeBoxes(a area, migration *finding.Migration) {
	const (
		arrow          = "──►"
		middleRow      = modeBoxRows / 2
		maxBoxWidth    = 36
		downCountWidth = len(" 10 down")
	)
	arrowWidth := canvas.Width(arrow)
	widthForBoxes := a.W - downCountWidth - (len(brokerModes)-1)*arrowWidth
	boxWidth := min(widthForBoxes/len(brokerModes), maxBoxWidth)

	x := 0
	for i, mode := range brokerModes {
		if i > 0 {
			a.Put(x, middleRow, border, arrow)
			x += arrowWidth
		}
		box := a.Sub(x, 0, boxWidth, modeBoxRows).Frame(mode.title, nil)
		x += boxWidth

		brokers := migration.Brokers[mode.key]
		switch {
		case migration.Brokers["unknown"] != nil:
			box.Put(0, 0, faint, "unknown")
		case brokers == nil:
			box.Put(0, 0, faint, "0")
		default:
			countEnd := box.Put(0, 0, strong, text.Itoa(len(brokers)))
			box.Put(countEnd, 0, plain, "  "+words.BrokersText(brokers))
		}
	}

	if down := migration.Brokers["down"]; down != nil {
		a.Put(x+1, middleRow, bad, text.Itoa(len(down))+" down")
	}
}
