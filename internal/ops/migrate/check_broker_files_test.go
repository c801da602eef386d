package migrate

import (
	"testing"

	"kstate/internal/testkit/texttest"
)

// A broker gets a new file when it is restarted in KRaft mode. These tests check that Check reports
// what would change by accident. The report calls the old file B and the new one K. Both start out
// in agreement (see config_helpers_test.go).

func TestCheckComparesBrokersOldAndNewFile(t *testing.T) {
	tests := []struct {
		name             string
		oldLine, newLine string   // a name=value line to apply to B, and one for K
		want             []string // phrases of the report, in order
		wantAbsent       []string
	}{
		{
			name:    "unlimited retention is dropped",
			oldLine: "log.retention.hours=-1",
			want:    []string{"error    K changes", "log.retention.hours is 168 there, and -1 in B"},
		},
		{
			name:       "retention gets longer",
			oldLine:    "log.retention.hours=48",
			want:       []string{"warning  K differs"},
			wantAbsent: []string{"error"},
		},
		{
			name:    "retention gets shorter",
			oldLine: "log.retention.ms=1000000000",
			want:    []string{"error    K changes"},
		},
		{
			name:    "compaction is dropped",
			oldLine: "log.cleanup.policy=compact",
			want:    []string{"error    K changes"},
		},
		{
			name:    "size limit is added",
			oldLine: "log.retention.bytes=-1",
			newLine: "log.retention.bytes=9",
			want:    []string{"error    K changes"},
		},
		{
			name:    "log directory is dropped",
			oldLine: "log.dirs=/a,/b",
			newLine: "log.dirs=/a",
			want:    []string{"error    K changes", "log.dirs"},
		},
		{
			name:       "log.dir becomes log.dirs",
			oldLine:    "log.dir=/a",
			newLine:    "log.dirs=/a",
			want:       []string{"goes through"},
			wantAbsent: []string{"warning", "error"},
		},
		{
			name:    "message size limit is dropped",
			oldLine: "message.max.bytes=5",
			want:    []string{"change how", "warning  K differs", "message.max.bytes is not set there, and 5 in B"},
		},
		{
			name:       "different password is not printed",
			oldLine:    "my.plugin.password=hush",
			newLine:    "my.plugin.password=psst",
			want:       []string{"my.plugin.password is not as in B"},
			wantAbsent: []string{"hush", "psst"},
		},
		{
			name:       "settings that exist in only one mode",
			oldLine:    "zookeeper.session.timeout.ms=1",
			newLine:    "broker.session.timeout.ms=1",
			want:       []string{"goes through"},
			wantAbsent: []string{"warning", "error"},
		},
		{
			name:       "trailing slash in a directory",
			oldLine:    "log.dirs=/a/",
			newLine:    "log.dirs=/a",
			want:       []string{"goes through"},
			wantAbsent: []string{"warning", "error"},
		},
		{
			name:       "default retention is spelled out",
			newLine:    "log.retention.ms=604800000",
			want:       []string{"goes through"},
			wantAbsent: []string{"warning", "error"},
		},
		{
			name:       "new file is for another broker",
			oldLine:    "log.dirs=/a",
			newLine:    "node.id=2",
			want:       []string{"Not checked: whether K keeps"},
			wantAbsent: []string{"warning", "error"},
		},
		{
			name:    "new file has an unknown broker ID",
			oldLine: "log.retention.hours=-1",
			newLine: "node.id=7",
			want:    []string{"error    K changes", "log.retention.hours", "has no such broker"},
		},
		{
			name:       "defaults are spelled out",
			oldLine:    "num.io.threads=8",
			newLine:    "inter.broker.listener.name=PLAINTEXT",
			want:       []string{"goes through", "kafka-storage.sh info"},
			wantAbsent: []string{"warning", "error"},
		},
		{
			name:       "new file has no process.roles",
			newLine:    rolesSetting + "=",
			want:       []string{"Set process.roles=broker"},
			wantAbsent: []string{"zookeeper.connect"},
		},
		{
			name:       "kraft.mode is ignored",
			newLine:    "kraft.mode=true",
			want:       []string{"goes through"},
			wantAbsent: []string{"warning", "error"},
		},
		{
			name:       "plugin setting is added",
			newLine:    "my.plugin.mode=true",
			want:       []string{"my.plugin.mode is not as in B"},
			wantAbsent: []string{"secret"},
		},
		{
			name:       "leftover zookeeper.connect",
			newLine:    "zookeeper.connect=zk:2181",
			want:       []string{"goes through"},
			wantAbsent: []string{"error"},
		},
		{
			name:    "voter has a different port",
			oldLine: votersSetting + "=3000@a:2,3001@b:1,3002@c:1",
			want:    []string{"only if the nodes reach", "B looks for a controller at another port: 3000@a:2"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := threeFiles(with(hybridFile, tt.oldLine), controllerFile, with(kraftFile, tt.newLine))

			text := reportText(t, reportOn(t, files))

			texttest.CheckInOrder(t, text, tt.want...)
			checkAbsent(t, text, tt.wantAbsent...)
		})
	}
}

func TestCheckFindsChangedListenerProtocol(t *testing.T) {
	// withProtocols gives a file the listeners PLAINTEXT and CLIENT, with these security protocols.
	withProtocols := func(file map[string]string, plaintext, client string) map[string]string {
		return with(file,
			listenersSetting+"=PLAINTEXT://:1,CLIENT://:2",
			protocolMapSetting+"=PLAINTEXT:"+plaintext+",CONTROLLER:SSL,CLIENT:"+client)
	}
	oldFile := configFile("B", withProtocols(hybridFile, "SASL_PLAINTEXT", "SASL_PLAINTEXT"))

	tests := []struct {
		name       string
		processes  []Process
		want       []string // phrases of the report, in order
		wantAbsent []string
	}{
		{
			name:      "new file differs from the old one",
			processes: []Process{oldFile, configFile("K", withProtocols(kraftFile, "SASL_PLAINTEXT", "PLAINTEXT"))},
			want: []string{
				"error    K changes the security protocol",
				"CLIENT is PLAINTEXT there, and SASL_PLAINTEXT in B",
			},
		},
		{
			name: "file differs from the running broker",
			processes: []Process{
				oldFile,
				{Name: "Broker 1", Settings: withProtocols(hybridFile, "SASL_PLAINTEXT", "SASL_SSL")},
			},
			want: []string{"error    B changes the security protocol", "SASL_SSL in Broker 1"},
		},
		{
			name:      "file differs from the broker's registration",
			processes: []Process{configFile("B", withProtocols(hybridFile, "SSL", "SSL"))},
			want:      []string{"PLAINTEXT is SSL there, and SASL_PLAINTEXT in its registration"},
		},
		{
			name:       "same protocol in lower case",
			processes:  []Process{oldFile, configFile("K", withProtocols(kraftFile, "SASL_PLAINTEXT", "sasl_plaintext"))},
			want:       []string{"goes through"},
			wantAbsent: []string{"security protocol of"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			text := reportText(t, reportOn(t, tt.processes))
			texttest.CheckInOrder(t, text, tt.want...)
			checkAbsent(t, text, tt.wantAbsent...)
		})
	}
}

func TestCheckLetsKRaftBrokerDropControlPlaneListener(t *testing.T) {
	oldFile := with(hybridFile, listenersSetting+"=PLAINTEXT://:1,CONTROLLER://:2", controlPlaneSetting+"=CONTROLLER")
	newFile := with(kraftFile, listenersSetting+"=PLAINTEXT://:1")

	text := reportText(t, reportOn(t, threeFiles(oldFile, controllerFile, newFile)))

	texttest.CheckInOrder(t, text, "goes through")
	checkAbsent(t, text, "listeners is")
}
