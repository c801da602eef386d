package userfile

import "testing"

func TestCheckUniqueKeys(t *testing.T) {
	type entry struct {
		A      any
		Topics map[string]int
	}
	cases := []struct{ name, text, want string }{
		{
			name: "field in two spellings",
			text: "[{\"a\":1},\n{\"a\":{\"b\":[]},\"A\":2}]",
			want: `line 2: "A" appears twice in one object, the second time at column 15`,
		},
		{
			name: "key of a map",
			text: `[{"topics":{"t":1, "t":2}}]`,
			want: `line 1: "t" appears twice in one object, the second time at column 20`,
		},
		{
			name: "key within an unknown field",
			text: `[{"x":{"y":1,"y":2}}]`,
			want: `line 1: "y" appears twice in one object, the second time at column 14`,
		},
		{name: "same key in other objects", text: `[{"a":{"a":"a"},"b":[{"a":1e999},{"a":2},"a","a"]}]`},
		{name: "names that differ in case", text: `[{"topics":{"t":1,"T":2}}]`},
	}

	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			got := ""
			if err := CheckUniqueKeys[[]entry]([]byte(c.text)); err != nil {
				got = err.Error()
			}
			if got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
