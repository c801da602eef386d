package model

import (
	"slices"
	"testing"
)

func TestPlacesAndBalance(t *testing.T) {
	brokers := []Broker{{ID: 1, Rack: "a"}, {ID: 2, Rack: "a"}, {ID: 3, Rack: "b"}}
	got := Balance(Place(brokers, 3, 2, 0, 0, 0), brokers)
	if want := []string{"leaders per broker: 1; replicas: 1 to 3", "racks per partition: 2 of 2"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
