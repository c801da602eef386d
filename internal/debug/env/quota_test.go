package env

import (
	"slices"
	"testing"
)

// The levels must be in Kafka's order of precedence. Each has the znode that configures the quota, and a
// name for the clients that share it.
func TestQuotaLevels(t *testing.T) {
	want := []quotaLevel{
		{"/config/users/u/clients/c", "user u, client c"},
		{"/config/users/u/clients/<default>", "user u, client c"},
		{"/config/users/u", "user u"},
		{"/config/users/<default>/clients/c", "user u, client c"},
		{"/config/users/<default>/clients/<default>", "user u, client c"},
		{"/config/users/<default>", "user u"},
		{"/config/clients/c", "client c"},
		{"/config/clients/<default>", "client c"},
	}

	if got := quotaLevels("u", "c"); !slices.Equal(got, want) {
		t.Errorf("got  %v\nwant %v", got, want)
	}
}

func TestSanitize(t *testing.T) {
	tests := []struct{ name, want string }{
		{"", ""},
		{"a-B_9.x", "a-B_9.x"},
		{"a b/c*", "a%20b%2Fc%2A"},
		{"ä~", "%C3%A4%7E"},
	}
	for _, tt := range tests {
		if got := sanitize(tt.name); got != tt.want {
			t.Errorf("sanitize(%q) = %q, want %q", tt.name, got, tt.want)
		}
	}
}
