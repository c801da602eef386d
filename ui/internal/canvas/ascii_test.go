package canvas

import "testing"

// In ASCII mode, "1 → 2" must not become "1 > 2", which would read as a comparison.
func TestASCIIArrowDoesNotLookLikeComparison(t *testing.T) {
	const text = "► leader 1 → 2"
	c := Canvas{Theme: NewTheme("", false), ASCII: true}
	c.Reset(Width(text), 2)

	// Draw the first row with Put and the second with PutText.
	c.All().Put(0, 0, Plain, text)
	c.All().Below(1).PutText(Plain, text)

	if got, want := c.Encode(), "> leader 1-->2\n> leader 1-->2"; got != want {
		t.Errorf("Encode() = %q, want %q", got, want)
	}
}
