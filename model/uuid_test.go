package model

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/testkit/property"
)

func mustParseUuid(t *testing.T, text string) Uuid {
	t.Helper()
	id, err := ParseUuid(text)
	if err != nil {
		t.Fatalf("ParseUuid(%q): %v", text, err)
	}
	return id
}

func TestParseUuid(t *testing.T) {
	want := Uuid{0xae, 0xd0, 0x60, 0x15, 0xb3, 0xa7, 0x4d, 0x32, 0x8f, 0x66, 0x1a, 0x6a, 0xd8, 0x67, 0x71, 0x5a}
	checkEqual(t, "bytes", mustParseUuid(t, "rtBgFbOnTTKPZhpq2GdxWg"), want)

	tests := []struct{ name, text, wantString string }{
		{"padding is accepted", "rtBgFbOnTTKPZhpq2GdxWg==", "rtBgFbOnTTKPZhpq2GdxWg"},
		{"URL-safe alphabet", "_-BgFbOnTTKPZhpq2GdxWA", "_-BgFbOnTTKPZhpq2GdxWA"},
		{"surplus bits are dropped", "_-BgFbOnTTKPZhpq2GdxWD", "_-BgFbOnTTKPZhpq2GdxWA"},
		{"zero", "AAAAAAAAAAAAAAAAAAAAAA", "AAAAAAAAAAAAAAAAAAAAAA"},
	}
	for _, tt := range tests {
		checkEqual(t, tt.name, mustParseUuid(t, tt.text).String(), tt.wantString)
	}
}

func TestParseUuidRejectsMalformedText(t *testing.T) {
	tests := []struct{ text, wantErr string }{
		{"", "0 bytes"},
		{"zz", "1 bytes"},
		{"rtBgFbOnTTKPZhpq2Gdx", "15 bytes"},
		{"rtBgFbOnTTKPZhpq2GdxWgAA", "18 bytes"},
		{"r", "not base64"},
		{"rtBgFbOnTTKPZhpq2GdxWg=", "not base64"},
		{"rtBgFbOnTTKPZhpq2GdxW+", "not base64"},
		{"rtBgFbOnTTKPZhpq2Gdx/g", "not base64"},
		{"rtBgFbOnTTKPZhpq2GdxWg=x", "not base64"},
		{"rtBgFbOnTTKPZhpq2GdxW\n", "not base64"},
		{"rtBgFbOnTTKPZhpq2GdxWgrtBgF", "longer than"},
		{strings.Repeat("A", 5000), "…"}, // the error truncates the text
	}
	for _, tt := range tests {
		_, err := ParseUuid(tt.text)
		if err == nil || !strings.Contains(err.Error(), tt.wantErr) {
			t.Errorf("ParseUuid(%.40q): got error %v, want one that contains %q", tt.text, err, tt.wantErr)
		} else if size := len(err.Error()); size > 300 {
			t.Errorf("ParseUuid(%.40q): the error has %d bytes, want at most 300", tt.text, size)
		}
	}
}

// Kafka never gives a topic the IDs zero and one, or an ID that starts with a dash.
func TestUuidReserved(t *testing.T) {
	tests := []struct {
		text                   string
		wantReserved, wantZero bool
	}{
		{text: "AAAAAAAAAAAAAAAAAAAAAA", wantReserved: true, wantZero: true},
		{text: "AAAAAAAAAAAAAAAAAAAAAQ", wantReserved: true},
		{text: "-tBgFbOnTTKPZhpq2GdxWg", wantReserved: true},
		{text: "_tBgFbOnTTKPZhpq2GdxWg"},
		{text: "rtBgFbOnTTKPZhpq2GdxWg"},
	}
	for _, tt := range tests {
		id := mustParseUuid(t, tt.text)
		checkEqual(t, tt.text+": Reserved()", id.Reserved(), tt.wantReserved)
		checkEqual(t, tt.text+": IsZero()", id.IsZero(), tt.wantZero)
	}
}

func TestUuidRoundTrip(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		id := Uuid(rapid.SliceOfN(rapid.Byte(), 16, 16).Draw(t, "id"))
		text := id.String()

		if got, err := ParseUuid(text); err != nil || got != id {
			t.Fatalf("ParseUuid(%q) = %v, %v; want the same ID", text, got, err)
		}
		if len(text) != 22 {
			t.Fatalf("%q has %d characters, want 22", text, len(text))
		}
		if strings.HasPrefix(text, "-") && !id.Reserved() {
			t.Fatalf("%q starts with a dash, but isn't reserved", text)
		}
	})
}
