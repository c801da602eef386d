package keytest

import (
	"strings"

	tea "charm.land/bubbletea/v2"
)

// namedKeyCodes has the keys whose name is not the character that they type.
var namedKeyCodes = map[string]rune{
	"space": ' ', "enter": tea.KeyEnter, "esc": tea.KeyEsc, "tab": tea.KeyTab,
	"up": tea.KeyUp, "down": tea.KeyDown, "left": tea.KeyLeft, "right": tea.KeyRight,
	"pgup": tea.KeyPgUp, "pgdown": tea.KeyPgDown, "home": tea.KeyHome, "end": tea.KeyEnd,
	"backspace": tea.KeyBackspace, "delete": tea.KeyDelete,
}

// Press returns the message for a key that is named as in the key table: "x", "enter" or "ctrl+y".
func Press(name string) tea.KeyPressMsg {
	var k tea.KeyPressMsg
	if rest, ok := strings.CutPrefix(name, "ctrl+"); ok {
		k.Mod = tea.ModCtrl
		name = rest
	}
	if rest, ok := strings.CutPrefix(name, "alt+"); ok {
		k.Mod = tea.ModAlt
		name = rest
	}
	if rest, ok := strings.CutPrefix(name, "shift+"); ok {
		k.Mod = tea.ModShift
		name = rest
	}

	if code, ok := namedKeyCodes[name]; ok {
		k.Code = code
		if code == ' ' {
			k.Text = " "
		}
		return k
	}
	chars := []rune(name)
	if len(chars) != 1 {
		panic("no key is called " + name)
	}
	k.Code = chars[0]
	if k.Mod == 0 {
		k.Text = name
	}
	return k
}
