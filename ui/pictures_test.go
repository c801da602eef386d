package ui

import (
	"cmp"
	"fmt"
	"html"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// The pictures of README.md and docs/tour.md are what the screen draws.
func TestPictures(t *testing.T) {
	save := func(name string, shots ...shot) { checkGoldenFile(t, "../docs/pictures/"+name+".svg", svg(shots)) }
	picture := func(name string, s *screen) { save(name, shotOf(s, 0)) }
	production := newProductionCluster(t)
	outage := newScreen(production.frame(), 120, 34)
	down := production.killBroker(5).frameWhenIdle()
	down.Now += 12_000
	outage.setFrame(down)
	picture("outage", outage)
	picture("production", outage.pressKeys("2"))
	production.startBroker(5).runUntilIdle()
	picture("election", newScreen(production.expandISRs().frameWhenIdle(), 120, 24).pressKeys("V").answerElectionPreview())

	s := newSimCluster()
	defer s.engine.Close()
	home := newScreen(s.frame(), 80, 24)
	home.setFrame(s.killBroker(3).frameWhenIdle())
	picture("broker-down", home)

	picture("inspect", inspectedDeletionScreen(120, 38))
	save("election-step", electionFilm()...)
	save("deletion", deletionFilm()...)
}

// camera films a screen while a stage is stepped.
type camera struct {
	stage  *simCluster
	screen *screen
	shown  time.Duration // how long each step stands still
	film   []shot
}

// shoot films the marks of the last step, and then its result.
func (c *camera) shoot() {
	f := c.stage.frame()
	f.Run = model.Paused
	c.screen.setFrame(f)
	n := 0
	c.screen.playAnimation(func() {
		if n%2 == 0 {
			c.film = append(c.film, shotOf(c.screen, 2*minRedrawInterval))
		}
		n++
	})
	c.film = append(c.film, shotOf(c.screen, c.shown))
}

// shootPhases films each step until the controller is at rest.
func (c *camera) shootPhases() {
	c.stage.runUntil(func(at model.Step) bool {
		if c.stage.history.BeginsPhase(at) {
			c.shoot()
		}
		return false
	})
	c.shoot()
}

// deletionFilm is the story of the first demo, from where s stops to the topic's end.
func deletionFilm() []shot {
	s := newSimCluster()
	defer s.engine.Close()
	c := camera{stage: s, screen: newAnimatedScreen(s.frame(), 120, 36, "4"), shown: 1400 * time.Millisecond}
	c.screen.following.AwaitDeletion(c.screen.frame, "orders")
	s.deleteTopic("orders")
	c.shootPhases()
	c.film[0].lasts = stepShown
	c.film[len(c.film)-1].lasts = stepShown
	return c.film
}

// The first picture is what every visitor sees, and some viewers show only its first frame.
func TestTheFirstPictureTellsItsStory(t *testing.T) {
	film := deletionFilm()
	checkContains(t, "the first frame", film[0].text, "0 of 9", "● queued", "9 ●●●●●●●●●", "Next ═  Take 3 partitions offline")
	checkContains(t, "the last frame", film[len(film)-1].text, "orders was deleted")
	var length time.Duration
	withMarks := 0
	for _, x := range film {
		length += x.lasts
		if slices.ContainsFunc(x.cells, func(c canvas.Cell) bool { return c.Style == moving }) {
			withMarks++
		}
	}
	if length < 17*time.Second || length > 23*time.Second || withMarks < 20 {
		t.Errorf("it lasts %s, and marks travel in %d frames", length, withMarks)
	}
}

// electionFilm is the story of the second demo: a broker dies and returns, and a preferred election follows.
func electionFilm() []shot {
	s := newSimClusterWith(func(s *simCluster) {
		for id := range int32(3) {
			s.startBroker(id + 1)
		}
		s.createTopic("orders", []int32{3, 1, 2}, []int32{3, 2, 1}, []int32{1, 2, 3})
	})
	defer s.engine.Close()
	c := camera{stage: s, screen: newAnimatedScreen(s.frame(), 120, 36, "4"), shown: stepShown}
	s.killBroker(3)
	c.shootPhases()
	s.startBroker(3).runUntilIdle()
	s.expandISRs().runUntilIdle()
	c.shoot()
	s.requestElection(model.PreferredStrategy, model.TP("orders", 0), model.TP("orders", 1))
	c.shootPhases()
	poster := slices.IndexFunc(c.film, func(x shot) bool { return x.lasts == stepShown && strings.Contains(x.text, "○ written") })
	return slices.Concat(c.film[poster:], c.film[:poster])
}

const (
	cellWidth, cellHeight = 9, 18
	stepShown             = 2500 * time.Millisecond
	paper, pen            = "#15171c", "#d8dae0"
)

// shot is one picture of a film.
type shot struct {
	w, h  int
	cells []canvas.Cell
	theme *canvas.Theme
	text  string
	lasts time.Duration
}

func shotOf(s *screen, lasts time.Duration) shot {
	text := s.text()
	return shot{s.w, s.h, cellsOf(&s.canvas), s.canvas.Theme, text, lasts}
}

// svg draws pictures of one size. If there are several, it shows them in turn.
func svg(shots []shot) string {
	var b strings.Builder
	w, h := (shots[0].w+2)*cellWidth, (shots[0].h+1)*cellHeight
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %[1]d %[2]d" font-family="'DejaVu Sans Mono',Menlo,Consolas,monospace" font-size="15">`+"\n", w, h)
	if len(shots) > 1 {
		var all, at time.Duration
		for i := range shots {
			all += shots[i].lasts
		}
		fmt.Fprintf(&b, "<style>#film{animation:film %.1fs step-end infinite}@keyframes film{", all.Seconds())
		for i := range shots {
			fmt.Fprintf(&b, "%.2f%%{transform:translateY(-%dpx)}", 100*at.Seconds()/all.Seconds(), i*h)
			at += shots[i].lasts
		}
		b.WriteString("}</style>\n")
	}
	fmt.Fprintf(&b, `<rect width="100%%" height="100%%" rx="6" fill="%s"/><g id="film">`+"\n", paper)
	rows := map[string]int{} // a row that many pictures share is written once
	var definitions strings.Builder
	for i := range shots {
		s := &shots[i]
		for y := range s.h {
			row := svgRow(s.theme, s.cells[y*s.w:(y+1)*s.w])
			if _, known := rows[row]; !known {
				rows[row] = len(rows)
				fmt.Fprintf(&definitions, `<g id="r%d">%s</g>`+"\n", rows[row], row)
			}
			fmt.Fprintf(&b, `<use href="#r%d" y="%d"/>`, rows[row], i*h+y*cellHeight+cellHeight/2)
		}
		b.WriteByte('\n')
	}
	return b.String() + "</g><defs>\n" + definitions.String() + "</defs></svg>\n"
}

// svgRow gives each run of cells its exact width, so that any font keeps the columns.
func svgRow(theme *canvas.Theme, row []canvas.Cell) string {
	var b strings.Builder
	colours := map[string]string{"2": "#868b96", "31": "#ff6b6b", "32": "#7ecb83", "33": "#e5c76b", "35": "#d694f0", "36": "#63c9d8", "124": "#af0000"}
	for from, to := 0, 0; from < len(row); from = to {
		text, look := "", theme[row[from].Style]
		for ; to < len(row) && theme[row[to].Style] == look; to++ {
			text += row[to].Text
		}
		fill, more, codes := pen, "", strings.Split(strings.Trim(look, "\x1b[m"), ";")
		for _, code := range codes {
			fill = cmp.Or(colours[code], fill)
		}
		x, w := (from+1)*cellWidth, (to-from)*cellWidth
		if slices.Contains(codes, "7") {
			fmt.Fprintf(&b, `<rect x="%d" width="%d" height="%d" fill="%s"/>`, x, w, cellHeight, fill)
			fill = paper
		}
		if slices.Contains(codes, "231") { // the reversed background of an alarm
			fill = "#ffffff"
		}
		if slices.Contains(codes, "1") {
			more = ` font-weight="bold"`
		}
		margin := len(text) - len(strings.TrimLeft(text, " ")) // some viewers drop spaces at the beginning
		text = text[margin:]
		x += margin * cellWidth
		w -= margin * cellWidth
		if text != "" {
			fmt.Fprintf(&b, `<text x="%d" y="14" textLength="%d" fill="%s"%s>%s</text>`, x, w, fill, more, strings.ReplaceAll(html.EscapeString(text), " ", "\u00a0"))
		}
	}
	return b.String()
}
