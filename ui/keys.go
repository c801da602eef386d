package ui

import (
	"cmp"
	"slices"
	"strings"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// A binding associates a key with an action and its help text. The footer, the command palette and
// docs/keys.md are generated from the bindings in keys_common.go and those of each view.
type binding struct {
	key.Binding        // with a word or two for the footer
	does        string // what it does, for the palette and docs/keys.md
	group       string
	footer      rank
	shownAs     string // in the footer, if it stands for several keys or must come first
	steps       bool   // forwards or back
	early       bool   // it works before the first frame
	near        view   // the view whose rows it changes; there it comes earlier in the footer
	// label is the word in the footer, if it changes.
	label func(*dashboard) string
	// disabled says why the key does nothing now. It is nil or "" if the key works.
	disabled func(*dashboard) string
	// idle tells that the key works but is of no use now.
	idle func(*dashboard) bool
	// helps reports whether a finding calls for the key, which then comes early in the footer. It may be nil.
	helps func(*dashboard) bool
	run   action
}

const (
	runGroup     = "Run"
	pastGroup    = "Look back"
	clusterGroup = "Cluster"
	lookGroup    = "Look"
	viewGroup    = "Views"
	moveGroup    = "Move"
	screenGroup  = "Screen"
)

// bind names some keys that do the same.
func bind(name string, keys ...string) key.Binding {
	shown := make([]string, len(keys))
	for i, k := range keys {
		shown[i] = shownKey(k)
	}
	return key.NewBinding(key.WithKeys(keys...), key.WithHelp(strings.Join(shown, " "), name))
}

// scrollLeft and scrollRight are the horizontal scrolling keys for views with long lines.
var (
	scrollLeft  = binding{Binding: bind("scroll left", "left", "h"), does: "scroll left", run: sideways(canvas.MoveLeft)}
	scrollRight = binding{Binding: bind("scroll right", "right", "l"), does: "scroll right", footer: viewing, run: sideways(canvas.MoveRight)}
)

// keysIn lists the keys that work in a view. The view's own keys replace common
// ones, or come after them.
func keysIn(v view, common []binding) []binding {
	all := slices.Clone(common)
	for _, own := range v.keys() {
		own.group = cmp.Or(own.group, lookGroup)
		i := slices.IndexFunc(all, func(b binding) bool { return b.Keys()[0] == own.Keys()[0] })
		if i < 0 {
			all = append(all, own)
		} else {
			all[i] = own
		}
		all = slices.DeleteFunc(all, func(b binding) bool { return slices.Contains(own.Keys()[1:], b.Keys()[0]) })
	}
	return all
}

// movements are the keys that move a cursor, or scroll.
var movements = []struct {
	movement canvas.Movement
	key.Binding
	does string
}{
	{canvas.MoveUp, bind("up", "up", "k"), "move up one row"},
	{canvas.MoveDown, bind("down", "down", "j"), "move down one row"},
	{canvas.MovePageUp, bind("page up", "pgup", "ctrl+b"), "move up one page"},
	{canvas.MovePageDown, bind("page down", "pgdown", "ctrl+f"), "move down one page"},
	{canvas.MoveHome, bind("first", "home", "g"), "go to the first row"},
	{canvas.MoveEnd, bind("last", "end", "G"), "go to the last row"},
}

// movementOf is what a key moves in a dialog, 0 if it moves nothing.
func movementOf(k tea.KeyPressMsg) canvas.Movement {
	for _, m := range movements {
		if key.Matches(k, m.Binding) {
			return m.movement
		}
	}
	if k.String() == "space" {
		return canvas.MovePageDown
	}
	return 0
}

// bindingOf finds the binding of a key.
func (d *dashboard) bindingOf(k tea.KeyPressMsg) *binding {
	for i := range d.keys {
		if key.Matches(k, d.keys[i].Binding) {
			return &d.keys[i]
		}
	}
	return nil
}

// why says why a key does nothing now. It is empty if the key works.
func (b *binding) why(d *dashboard) string {
	switch {
	case !d.hasFrame() && !b.early:
		return "there is no data yet"
	case b.disabled == nil:
		return ""
	}
	return b.disabled(d)
}

// try does what the key does, or says why not.
func (b *binding) try(d *dashboard) {
	if why := b.why(d); why != "" {
		d.notify(model.Warn, d.canvas.KeyNames(shownKey(b.Keys()[0]))+": "+why)
		return
	}
	b.run(d)
}

// word says in the footer what the key would do now.
func (b *binding) word(d *dashboard) string {
	if b.label != nil {
		return b.label(d)
	}
	return b.Help().Desc
}

// shownKey is a key as people write it.
func shownKey(k string) string {
	switch k {
	case "up":
		return "↑"
	case "down":
		return "↓"
	case "left":
		return "←"
	case "right":
		return "→"
	}
	return k
}
