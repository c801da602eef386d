package panes

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/ui/internal/canvas"
)

var startBroker = model.Remedy{Do: "start broker 3", Tested: true}

func editZnode() model.Remedy {
	return model.Remedy{Do: "edit", If: "if broker 3 is gone", Harm: model.LosesAll, Price: "orders-0 is lost", Order: []model.Action{
		{Do: "save it", Kind: model.ActionLook}, {Do: "edit the znode", Command: "zk set /a"}}}
}

func stuckWith(remedies ...model.Remedy) *model.Explanation {
	cause := model.Cause{Subject: "broker 3 is down", BlockedBy: []string{"broker:3"}, Evidence: []model.Evidence{{Path: "/brokers/ids/3", Says: "missing"}}}
	for _, r := range remedies {
		cause.Resumes = append(cause.Resumes, model.Advice{Remedy: r})
	}
	return &model.Explanation{Found: true, Answer: "Stuck: broker 3 is down", Causes: []model.Cause{cause}}
}

// drawnWhy returns the words on the screen, with one space between them.
func drawnWhy(v *Why, e *model.Explanation, w, h int) string {
	var c canvas.Canvas
	c.Reset(w, h)
	v.Draw(c.All(), &model.Frame{}, nil, e, func(area, model.RemedyKey) {})
	return strings.Join(strings.Fields(strings.ReplaceAll(c.Text(), "─", "")), " ")
}

func TestWhyBeginsWithAnswerFixAndEvidence(t *testing.T) {
	fix := startBroker
	fix.Else = &model.Remedy{If: "if its disk is lost", Do: "if its disk is lost, do not start it"}
	e := stuckWith(fix, editZnode())
	e.NotKnown = []string{"the settings"}
	const want = "✗ Stuck: broker 3 is down Fix: start broker 3 ▸ If its disk is lost: do not start it Evidence /brokers/ids/3: missing " +
		"Other remedies ▸ Try: if broker 3 is gone, edit the znode (2 steps) DATA LOSS: orders-0 is lost Unknown the settings"
	if got := drawnWhy(&Why{}, e, 100, 9); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestWhyContinuesLongListsBelowTheRemedies(t *testing.T) {
	e := stuckWith(startBroker, editZnode())
	for i := range 30 {
		e.Causes = append(e.Causes, model.Cause{Subject: "an effect", BlockedBy: []string{"broker:3"}, Evidence: []model.Evidence{{Says: "fact " + itoa(i)}}})
	}
	var v Why
	if got := drawnWhy(&v, e, 78, 16); !strings.Contains(got, "Fix: start broker 3 Evidence") || !strings.Contains(got, "DATA LOSS") {
		t.Errorf("the first screen: %s", got)
	}
	all := ""
	for _, row := range v.page.rows {
		all += row.Text()
	}
	if strings.Count(all, "an effect") != 30 || strings.Count(all, "fact ") != 30 {
		t.Errorf("the page: %s", all)
	}
}

func TestWhyOpensTheSelectedRemedy(t *testing.T) {
	e := stuckWith(startBroker, model.Remedy{Do: "look", Command: "cat log"}, editZnode())
	var v Why
	drawnWhy(&v, e, 100, 7)
	v.Move(canvas.MoveDown)
	v.Toggle(v.Selected())
	if got := drawnWhy(&v, e, 100, 7); !strings.Contains(got, "2. edit the znode zk set /a") || !slices.Equal(v.Commands(), []string{"zk set /a"}) {
		t.Errorf("open, with the commands %q: %s", v.Commands(), got)
	}
	v.Toggle(v.Selected())
	if got := drawnWhy(&v, e, 100, 7); strings.Contains(got, "zk set") || v.IsOpen() {
		t.Errorf("closed: %s", got)
	}
}

func TestWhyIsGreenOnlyForATestedCure(t *testing.T) {
	for _, r := range []model.Remedy{
		{Do: "cure", Tested: true},
		{Do: "untested"},
		{Do: "retreat", Tested: true, Retreat: true},
		{Do: "refuse writes", Tested: true, Harm: model.HarmsWrites},
		{Do: "pay", Tested: true, Price: "it is slow"},
		{Do: "lose", Tested: true, Loses: []string{"orders-0"}},
	} {
		r.Command = "true"
		for _, e := range []*model.Explanation{stuckWith(r), stuckWith(model.Remedy{Do: "wait"}, r)} {
			var v Why
			text := drawnWhy(&v, e, 80, 20)
			isGreen := slices.ContainsFunc(slices.Concat(v.page.rows...), func(s span) bool { return s.Style == good })
			if isGreen != (r.Do == "cure") {
				t.Errorf("green is %v: %s", isGreen, text)
			}
		}
	}
}

func randomWords(r *rand.Rand, longest int) (list []string) {
	for i := range 1 + r.IntN(12) {
		list = append(list, strings.Repeat("w", r.IntN(longest))+itoa(i))
	}
	return list
}

func TestWhyNeverCutsAPrice(t *testing.T) {
	for seed := range rounds.Of(200, 2000) {
		r := rand.New(rand.NewPCG(uint64(seed), 1))
		sentence := func() string { return strings.Join(randomWords(r, 30), " ") }
		x := editZnode()
		x.If = "if " + sentence()
		x.Price = sentence() + "; " + sentence()
		x.Harm = model.Harm(1 + r.IntN(3))
		x.Order[1].Do = sentence()
		x.Order = x.Order[r.IntN(2):]
		x.Do = x.If + ", do it"
		var v Why
		for range 2 { // closed, then open
			got := drawnWhy(&v, stuckWith(startBroker, x), 58+r.IntN(140), 60)
			if !strings.Contains(got, x.If) || !strings.Contains(got, strings.ReplaceAll(x.Price, "; ", " and ")) {
				t.Fatalf("seed %d lacks %q or %q: %s", seed, x.If, x.Price, got)
			}
			v.Toggle(x.ID())
		}
	}
}

func TestWhyKeepsTheWordsOfACommandWhole(t *testing.T) {
	for seed := range rounds.Of(200, 2000) {
		r := rand.New(rand.NewPCG(uint64(seed), 2))
		args := append(randomWords(r, 90), `'{"a": "b  c"}'`, `'it'\''s so'`, `"x \" y"`)
		r.Shuffle(len(args), reflect.Swapper(args))
		command := strings.Join(args, " ")
		var v Why
		screen := drawnWhy(&v, stuckWith(model.Remedy{Do: "run", Command: command}), 58+r.IntN(140), 30)
		var rows []string
		for _, s := range slices.Concat(v.page.rows...) {
			if s.Style == jsonWord {
				rows = append(rows, strings.TrimSpace(s.Text))
			}
		}
		for _, arg := range args {
			if !strings.Contains(strings.Join(rows, "\n"), arg) {
				t.Fatalf("seed %d breaks %s: %q", seed, arg, rows)
			}
		}
		if strings.Join(rows, " ") != command || !slices.Equal(v.Commands(), []string{command}) {
			t.Fatalf("seed %d shows %q and copies %q, want %s", seed, rows, v.Commands(), command)
		}
		if strings.Contains(screen, canvas.Ellipsis) && !strings.Contains(screen, "y copies the whole command") {
			t.Fatalf("seed %d does not say how to get the rest: %s", seed, screen)
		}
	}
}
