package dialogtest

import (
	"strings"

	"kstate/ui/internal/dialog"
)

// SelectedItem returns the text of the open menu's selected item.
func (s *Screen) SelectedItem() string {
	s.Draw() // this moves the cursor off a heading
	menu := menuIn(s.Top())
	return menu.Items[menu.Cursor].Text
}

// SelectItem presses ↓ until the selected item's text starts with prefix, and returns s.
func (s *Screen) SelectItem(prefix string) *Screen {
	for range menuIn(s.Top()).Items {
		if strings.HasPrefix(s.SelectedItem(), prefix) {
			return s
		}
		s.Press("down")
	}
	panic("the menu has no item " + prefix + ":\n" + s.Text())
}

// TurnToPage presses → until a dialog with pages shows the named one, and returns s.
func (s *Screen) TurnToPage(name string) *Screen {
	for range s.Top().(*dialog.Tabbed).Pages {
		if strings.Contains(s.Text(), "["+name+"]") {
			return s
		}
		s.Press("right")
	}
	panic("the dialog has no page " + name + ":\n" + s.Text())
}

// menuIn returns d, or its current page if it has pages. That must be a menu.
func menuIn(d dialog.Dialog) *dialog.Menu {
	if tabs, ok := d.(*dialog.Tabbed); ok {
		d = tabs.Pages[tabs.CurrentPage]
	}
	return d.(*dialog.Menu)
}
