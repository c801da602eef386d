package cli

import (
	"fmt"
	"io"
	"time"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/zk/server"
	"kstate/model"
)

// forkReadRate limits how many znodes a second --fork reads by default, so that the live
// cluster doesn't suffer.
const forkReadRate = 10000

// forkFlags say how to reach the cluster that --fork copies. They are the flags for any
// live cluster.
func forkFlags() flags {
	var out flags
	for _, f := range zookeeperFlags() {
		switch f.Name {
		case "zookeeper":
			continue
		case "context":
			out = append(out, contextFlag("start from a copy of this context's cluster, as with --fork")...)
			continue
		case "read-rate":
			f.Usage = fmt.Sprintf("with --fork, read at most N znodes per second (default %d; 0: no limit)", forkReadRate)
		}
		out = append(out, f)
	}
	return out
}

// checkLabSourceFlags rejects combinations of flags that make no sense.
func checkLabSourceFlags(inv *invocation) error {
	if inv.has("zookeeper") {
		return checkHostedLabFlags(inv)
	}
	if inv.has("yes") {
		return inv.usageErrorf("--yes needs --zookeeper")
	}
	if inv.has("fork") {
		if inv.has("tree") {
			return inv.usageErrorf("pass --fork or --tree, not both")
		}
		if inv.has("brokers") {
			return inv.usageErrorf("--brokers: with --fork, the lab has the brokers of the copied cluster")
		}
		return nil
	}
	for _, f := range forkFlags() {
		if inv.has(f.Name) {
			return inv.usageErrorf("--%s needs --fork", f.Name)
		}
	}
	return nil
}

// forkCluster copies a live cluster's tree, without its secrets. from says which cluster it was,
// and when. The connection can't write, and is closed before the lab starts.
func forkCluster(inv *invocation) (znodes []server.Znode, from *model.ForkOrigin, err error) {
	opt, err := zookeeperOptionsFrom(inv, "fork")
	if err != nil {
		return nil, nil, err
	}
	opt.ReadRate = inv.number("read-rate", forkReadRate)
	connected := showConnecting(inv, &opt)
	conn, err := source.Connect(inv.ctx, opt)
	connected()
	if err != nil {
		return nil, nil, err
	}
	defer conn.Close()
	began := time.Now()
	f, err := source.ReadSnapshot(inv.ctx, conn, source.AllZnodes)
	if err != nil {
		return nil, nil, err
	}
	f, secrets := f.WithoutSecrets()
	znodes = app.LabZnodes(f)
	from = &model.ForkOrigin{Source: conn.Address().String(), At: began.UnixMilli()}
	if name := inv.context.name; name != "" { // not as the frame's Context, which would aim suggested commands at the original
		from.Source = name + " (" + from.Source + ")"
	}
	fmt.Fprintf(inv.console.err, "kstate: %s: read %s in %s%s\n", from, model.Plural(f.Znodes.Len(), "znode"), time.Since(began).Round(time.Millisecond), omittedSecretsNote(secrets))
	return znodes, from, checkCopyUsable(inv.console.err, f)
}

// maxUnreadable is how many unreadable znodes are printed.
const maxUnreadable = 10

// checkCopyUsable prints which znodes are missing in the copy. It returns an error if a
// controller can't work without them.
func checkCopyUsable(w io.Writer, f *state.Snapshot) error {
	for _, path := range reportUnreadable(w, f) {
		kind := model.ParsePath(path).Kind
		switch {
		case path == "/", path == model.BrokersPath, // then everything below it is missing, too
			kind == model.BrokerIDsZnode, kind == model.TopicsZnode:
			return &source.UnknownError{Err: fmt.Errorf("cannot copy the cluster without %s, which cannot be read", model.JoinChroot(f.Chroot, path))}
		}
	}
	return nil
}

// reportUnreadable prints and returns the znodes that a copy lacks, because they could not be read.
func reportUnreadable(w io.Writer, f *state.Snapshot) (paths []string) {
	for z := range f.All {
		if z.Err == "" {
			continue
		}
		if paths = append(paths, z.Path); len(paths) <= maxUnreadable {
			fmt.Fprintf(w, "kstate: %s is not in the copy: %s\n", model.Printable(model.JoinChroot(f.Chroot, z.Path)), model.Printable(z.Err))
		}
	}
	if more := len(paths) - maxUnreadable; more > 0 {
		fmt.Fprintf(w, "kstate: and %s more\n", model.Plural(more, "znode"))
	}
	return paths
}
