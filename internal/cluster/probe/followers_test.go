package probe

import "testing"

func TestWhenAFollowerKeepsUp(t *testing.T) {
	for name, test := range map[string]struct {
		first, second distance
		want          bool
	}{
		"at the end of an idle log":       {distance{9, 9, 9}, distance{9, 9, 9}, true},
		"it follows the high watermark":   {distance{8, 9, 8}, distance{18, 20, 18}, true},
		"records have only just come":     {distance{9, 9, 9}, distance{9, 12, 9}, true},
		"behind":                          {distance{2, 9, 9}, distance{4, 20, 20}, false},
		"at a high watermark that sticks": {distance{1, 6, 1}, distance{1, 6, 1}, false},
	} {
		if keepsUp(test.first, test.second) != test.want {
			t.Errorf("%s: want %t", name, test.want)
		}
	}
}
