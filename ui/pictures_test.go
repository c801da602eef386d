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
)

// The pictures of README.md and docs/tour.md are what the screen draws.
func TestPictures(t *testing.T) {
	save := func(name string, shots ...shot) { goldenFile(t, "../docs/pictures/"+name+".svg", svg(shots)) }
	picture := func(name string, s *screen) { save(name, shotOf(s, 0)) }
	production := productionStage(t)
	outage := newScreen(production.frame(), 120, 30)
	down := production.kill(5).run(nil)
	down.Now += 12_000
	outage.setFrame(down)
	picture("outage", outage)
	picture("production", outage.typed("2"))
	production.start(5).rest()
	picture("election", newScreen(production.catchUp().run(nil), 120, 24).typed("V").previewed())

	s := newStage()
	defer s.engine.Close()
	home := newScreen(s.frame(), 80, 24)
	home.setFrame(s.kill(3).run(nil))
	picture("broker-down", home)

	save("election-step", electionFilm()...)

	var film []shot
	shoot := func() {
		f := s.frame()
		f.Run = model.Paused
		screen := newScreen(f, 120, 36)
		screen.following.Follow(f, "orders", true)
		if screen.typed("4"); f.At == nil || screen.goesOn() {
			film = append(film, shotOf(screen, stepShown))
		}
	}
	shootPhases := func() {
		s.takeUntil(func(at model.Step) bool {
			if s.history.BeginsPhase(at) {
				shoot()
			}
			return false
		})
		shoot()
	}
	s.deleteTopic("orders")
	shootPhases()
	s.start(3)
	shootPhases()
	const poster = 4 // the loop begins in the middle, for viewers that show only its first picture
	save("deletion", slices.Concat(film[poster:], film[:poster])...)
}

// electionFilm is the story of the second demo: a broker dies and returns, and a preferred election follows.
func electionFilm() []shot {
	s := stageOf(func(s *stage) {
		for id := range int32(3) {
			s.start(id + 1)
		}
		s.topic("orders", []int32{3, 1, 2}, []int32{3, 2, 1}, []int32{1, 2, 3})
	})
	defer s.engine.Close()
	screen := movingScreen(s.frame(), 80, 25, "4")
	var film []shot
	shoot := func() {
		f := s.frame()
		f.Run = model.Paused
		screen.setFrame(f)
		n := 0
		screen.film(func() {
			if n%2 == 0 {
				film = append(film, shotOf(screen, 2*minRedrawInterval))
			}
			n++
		})
		film = append(film, shotOf(screen, stepShown))
	}
	shootPhases := func() {
		s.takeUntil(func(at model.Step) bool {
			if s.history.BeginsPhase(at) {
				shoot()
			}
			return false
		})
		shoot()
	}
	s.kill(3)
	shootPhases()
	s.start(3).rest()
	s.catchUp().rest()
	shoot()
	s.elect(model.PreferredStrategy, model.TP("orders", 0), model.TP("orders", 1))
	shootPhases()
	poster := slices.IndexFunc(film, func(x shot) bool { return x.lasts == stepShown && strings.Contains(x.text, "○ written") })
	return slices.Concat(film[poster:], film[:poster])
}

// catchUp lets the leaders take all replicas into their ISRs.
func (s *stage) catchUp() *stage {
	v := s.engine.View()
	for _, b := range v.Brokers() {
		request := &model.AlterPartition{Version: 1, BrokerID: b.ID, BrokerEpoch: b.Epoch}
		for t := range v.Topics() {
			for n, p := range t.Partitions() {
				if l := p.Leadership; l.Leader == b.ID && p.IsUnderReplicated() {
					request.Partitions = append(request.Partitions, model.AlterPartitionEntry{TopicPartition: model.TP(t.Name, n),
						ISR: p.Assignment.Replicas, LeaderEpoch: l.LeaderEpoch, PartitionEpoch: l.PartitionEpoch})
				}
			}
		}
		s.Push(&model.Asked{ID: uint64(b.ID), Request: request})
	}
	return s
}

const (
	cellWidth, cellHeight = 9, 18
	stepShown             = 2500 * time.Millisecond
	paper, pen            = "#15171c", "#d8dae0"
)

// shot is one picture of a film.
type shot struct {
	canvas
	text  string
	lasts time.Duration
}

func shotOf(s *screen, lasts time.Duration) shot {
	text := s.text()
	return shot{canvas{w: s.w, h: s.h, cells: slices.Clone(s.canvas.cells), theme: s.canvas.theme}, text, lasts}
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
	for i := range shots {
		s := &shots[i]
		for y := range s.h {
			svgRow(&b, s.theme, s.cells[y*s.w:(y+1)*s.w], i*h+y*cellHeight+cellHeight/2)
		}
	}
	return b.String() + "</g></svg>\n"
}

// svgRow gives each run of cells its exact width, so that any font keeps the columns.
func svgRow(b *strings.Builder, theme *theme, row []cell, top int) {
	colours := map[string]string{"2": "#868b96", "31": "#ff6b6b", "32": "#7ecb83", "33": "#e5c76b", "35": "#d694f0", "36": "#63c9d8"}
	for from, to := 0, 0; from < len(row); from = to {
		text, look := "", theme[row[from].style]
		for ; to < len(row) && theme[row[to].style] == look; to++ {
			text += row[to].text
		}
		fill, more, codes := pen, "", strings.Split(strings.Trim(look, "\x1b[m"), ";")
		for _, code := range codes {
			fill = cmp.Or(colours[code], fill)
		}
		x, w := (from+1)*cellWidth, (to-from)*cellWidth
		if slices.Contains(codes, "7") {
			fmt.Fprintf(b, `<rect x="%d" y="%d" width="%d" height="%d" fill="%s"/>`, x, top, w, cellHeight, fill)
			fill = paper
		}
		if slices.Contains(codes, "1") {
			more = ` font-weight="bold"`
		}
		if strings.TrimSpace(text) != "" {
			fmt.Fprintf(b, `<text x="%d" y="%d" textLength="%d" fill="%s"%s>%s</text>`, x, top+14, w, fill, more, strings.ReplaceAll(html.EscapeString(text), " ", "\u00a0"))
		}
	}
	b.WriteByte('\n')
}
