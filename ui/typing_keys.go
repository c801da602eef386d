package ui

import (
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"kstate/ui/internal/dialog"
)

// This file stands in front of all dialogs and views, and keeps a name that is typed into them from changing
// anything. The typingDetector decides what counts as typing.

// typingNotice is the notice for a key that is taken for part of a name.
const typingNotice = "typing is ignored here: wait a second, then press a key"

// cursorLetters only move the cursor in a view, unless they step there.
const cursorLetters = "hjklgGn"

// interceptTyping shows k to the typingDetector, and reports whether the key must be ignored.
func (d *dashboard) interceptTyping(k tea.KeyPressMsg) bool {
	char, fitsName := nameCharOf(k)
	isFiltering := d.prompt != nil && d.dialogs.len() == 0
	if !fitsName || isFiltering {
		return false
	}

	pressed := nameKey{char: char, at: time.Now()}
	if d.reachesView(k) {
		return d.interceptViewKey(pressed, d.bindingOf(k))
	}

	pressed.inDialog = true
	pressed.use = d.dialogs.top().UseOf(d.env(), k)
	return d.interceptDialogKey(pressed)
}

// reachesView reports whether k would run the view's binding.
func (d *dashboard) reachesView(k tea.KeyPressMsg) bool {
	if detail, ok := d.dialogs.top().(*stepDetail); ok {
		return detail.viewBindingOf(k) != nil
	}
	return d.dialogs.len() == 0
}

// interceptDialogKey lets no key answer a dialog during typing. The key that begins the typing still counts,
// because it is no answer.
func (d *dashboard) interceptDialogKey(k nameKey) bool {
	if k.use == dialog.TextKey {
		return false
	}

	// A letter such as n or q may close the dialog, and leave the rest of "nyc" to answer the one below.
	isAnswer := k.char == 'y' || string(k.char) == dialog.StepThroughKey.Key
	if k.use == dialog.CommandKey && !isAnswer && d.dialogs.len() > 1 {
		k.use = dialog.StrayKey
	}

	wasTyping := d.typing.isTyping(k.at)
	d.typing.record(k)

	alwaysWorks := k.use == dialog.CursorKey || k.use == dialog.HarmlessKey
	return wasTyping && !alwaysWorks
}

// interceptViewKey lets most keys work during typing, because a change to a real cluster needs an answer in a
// dialog. The keys that run kstate's own controller need none. bound is nil if the key does nothing in the view.
func (d *dashboard) interceptViewKey(k nameKey, bound *binding) bool {
	k.use = useInView(k.char, bound)
	k.steps = bound != nil && bound.isStepKey
	d.typing.record(k)

	runsController := k.steps || (bound != nil && bound.group == runGroup)
	return runsController && d.inControlMode() && d.typing.isTyping(k.at)
}

func useInView(char rune, bound *binding) dialog.KeyUse {
	switch {
	case bound == nil:
		return dialog.StrayKey
	case strings.ContainsRune(cursorLetters, char) && !bound.isStepKey:
		return dialog.CursorKey
	}
	return dialog.CommandKey
}

// pressAlone handles a key that can't be part of a name, because it comes from a script.
func (d *dashboard) pressAlone(k tea.KeyPressMsg) {
	d.typing = typingDetector{}
	d.press(k)
}
