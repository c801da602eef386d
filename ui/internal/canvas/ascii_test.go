package canvas

import "testing"

func TestASCIIArrowIsNoComparison(t *testing.T) {
	c := Canvas{Theme: NewTheme("", false), ASCII: true}
	const text = "► leader 1 → 2"
	c.Reset(Width(text), 2)
	c.All().Put(0, 0, Plain, text)
	c.All().Below(1).PutText(Plain, text)
	if got := c.Encode(); got != "> leader 1-->2\n> leader 1-->2" {
		t.Errorf("got %q", got)
	}
}
