package confirm

import (
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/command"
)

func TestConfigChangeWarnsOnlyIfItAllowsUncleanElections(t *testing.T) {
	const unclean = model.UncleanSetting
	f := sample.LabFrame()
	f.Settings = []model.SettingValue{{Name: unclean, Value: "true"}} // the brokers' config

	tests := []struct {
		name        string
		change      command.ChangeSetting
		wantWarning bool
	}{
		{"enable on the brokers", command.ChangeSetting{Name: unclean, Value: "true"}, true},
		{"disable on the brokers", command.ChangeSetting{Name: unclean, Value: "false"}, false},
		{"unset on the brokers", command.ChangeSetting{Name: unclean, Unset: true}, false},
		{"topic inherits from the brokers", command.ChangeSetting{Name: unclean, Topic: "orders", Unset: true}, true},
		{"another config", command.ChangeSetting{Name: "delete.topic.enable", Value: "true"}, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := DataLossWarning(f, tt.change) != nil; got != tt.wantWarning {
				t.Errorf("%+v: got warning=%t, want %t", tt.change, got, tt.wantWarning)
			}
		})
	}
}
