package ui

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/testkit/rounds"
	"kstate/model/command"
	"kstate/model/frame"
)

// An operator who forgets / types a topic's name into whatever is on the screen. That must write nothing, and leave
// the controller alone. The exceptions are the names that docs/dashboard.md warns of.
func TestTypedNamesChangeNothing(t *testing.T) {
	const seed = 7
	namesPerPlace := rounds.Tiered(4, 20, 200) // in a normal run, a thorough run and a sweep

	for i, cluster := range clustersToTypeInto() {
		t.Run(cluster.name, func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, uint64(i)))
			synctest.Test(t, func(t *testing.T) {
				for _, place := range placesToTypeInto(cluster.frame) {
					for range namesPerPlace {
						checkNameChangesNothing(t, place, randomTopicName(random), randomTypingPace(random))
					}
				}
			})
		})
	}
}

// randomTypingPace returns a time between two characters, from that of a burst to that of two fingers.
func randomTypingPace(random *rand.Rand) time.Duration {
	return time.Duration(10+random.IntN(290)) * time.Millisecond
}

// The beginnings of names that are exactly the keys of a command, and so can't be told from it.
var (
	answersDialog   = regexp.MustCompile(`^[1-9]*[ys]$`)
	opensAndAnswers = regexp.MustCompile(`^[ghjklnG1-8]*[FMVf][ys]+$`)
	runsController  = regexp.MustCompile(`^[ghjklnG1-8]*[cls]$`)
)

func checkNameChangesNothing(t *testing.T, place typingPlace, name string, pace time.Duration) {
	t.Helper()
	ty := place.open()
	isInDialog := ty.dialogs.len() > 0
	isPaused := ty.frame.Run == frame.Paused
	time.Sleep(typingGap)

	for i, char := range name {
		change := ty.pressAt(pace, string(char)).firstChange()
		if change == nil {
			continue
		}

		typed := name[:i+1]
		isKnownRisk := opensAndAnswers.MatchString(typed) ||
			(isInDialog && answersDialog.MatchString(typed)) ||
			(isPaused && runsController.MatchString(typed))
		if !isKnownRisk {
			t.Errorf("%q of %q, typed into %s at %v a key, sent %#v", typed, name, place, pace, change)
		}
		return
	}
}

type clusterToTypeInto struct {
	name  string
	frame *frame.Frame
}

func clustersToTypeInto() []clusterToTypeInto {
	standby := electionFrameIn(frame.ControlMode)
	onStandby(standby)

	return []clusterToTypeInto{
		{"admin", electionFrameIn(frame.AdminMode)},
		{"admin with a fix", controllerMoveFixFrame(frame.AdminMode)},
		{"standby", standby},
		{"controller", electionFrameIn(frame.ControlMode)},
		{"paused", pausedRealControllerFrame()},
		{"stepped deletion", noWayBackFrame()},
		{"outdated step", outdatedFrame(command.NoDataLoss)},
	}
}

// A typingPlace is a view, or a dialog that some keys open from there.
type typingPlace struct {
	frame *frame.Frame
	view  string
	keys  []string
}

func (p typingPlace) String() string { return strings.Join(append([]string{p.view}, p.keys...), " ") }

func (p typingPlace) open() *typist {
	ty := newTypist(p.frame)
	ty.showView(p.view)
	return ty.pressAt(typingGap, p.keys...)
}

// placesToTypeInto returns every view, and each dialog that one or two keys open. It finds the dialogs by trying the
// keys, so that a new one is covered too.
func placesToTypeInto(f *frame.Frame) []typingPlace {
	var views, dialogs []typingPlace
	for _, view := range viewNames() {
		views = append(views, typingPlace{frame: f, view: view})
	}

	seen := map[string]bool{}
	try := func(from typingPlace, key string) {
		place := typingPlace{frame: f, view: from.view, keys: append(slices.Clone(from.keys), key)}
		ty := place.open()
		top := ty.dialogs.top()
		if top == nil || ty.firstChange() != nil {
			return
		}

		// A dialog's legend tells its tabs and stages apart.
		look := fmt.Sprintf("%T %s %v", top, top.Title(), top.Keys(ty.env()))
		if !seen[look] {
			seen[look] = true
			dialogs = append(dialogs, place)
		}
	}

	for _, view := range views {
		// The common keys open other dialogs only if a finding or a topic is selected.
		ty := view.open()
		bindings := ty.view.keys()
		if view.view == "Home" || view.view == "Topics" {
			bindings = ty.keys
		}

		for _, bound := range bindings {
			try(view, bound.Keys()[0])
		}
	}
	for _, first := range slices.Clone(dialogs) {
		keys := "enter y"
		if first.keys[0] == keyElect {
			keys = "enter y p b f / 1 2 3 4 5 6 7 8 9"
		}

		for key := range strings.FieldsSeq(keys) {
			try(first, key)
		}
	}
	return slices.Concat(views, dialogs)
}
