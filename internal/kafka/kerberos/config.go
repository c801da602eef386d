package kerberos

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/jcmturner/gokrb5/v8/config"
	"github.com/jcmturner/gokrb5/v8/iana/etypeID"

	"kstate/internal/util/userfile"
)

// A Config holds the krb5.conf settings that are needed to log in.
type Config struct {
	fileNames string         // the list of files, for messages
	krb5      *config.Config // the settings that are kept in gokrb5's form

	defaultCache  string                 // default_ccache_name
	defaultKeytab string                 // default_keytab_name
	capaths       map[realmPair][]string // the realms that lie between a client's and a service's

	lastRoutes sync.Map // maps a realm to the route on which one of its KDCs last responded
}

type realmPair struct{ client, service string }

// aesKeyTypes are the session key types to request. gokrb5 can't read GSSAPI tokens for others.
var aesKeyTypes = []int32{
	etypeID.AES256_CTS_HMAC_SHA1_96,
	etypeID.AES128_CTS_HMAC_SHA1_96,
	etypeID.AES256_CTS_HMAC_SHA384_192,
	etypeID.AES128_CTS_HMAC_SHA256_128,
}

// ReadConfig reads the Kerberos configuration from files, a path list in the format of KRB5_CONFIG.
// If files is empty, it reads the system's default file if that exists. It doesn't use gokrb5's
// parser, which ignores includes and fails on common settings.
func ReadConfig(files string) (*Config, error) {
	c := &Config{fileNames: files, krb5: config.New(), capaths: map[realmPair][]string{}}
	c.krb5.LibDefaults.DNSLookupKDC = true
	c.krb5.LibDefaults.DefaultTGSEnctypeIDs = aesKeyTypes
	if files == "" {
		c.fileNames = systemConfig()
	}

	r := configReader{Config: c, seen: map[string]bool{}}
	for _, name := range filepath.SplitList(c.fileNames) {
		// A missing file is an error only if it is the one file that the caller has named.
		optional := name != files
		if _, err := os.Stat(name); optional && errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err := r.readFile(name); err != nil {
			return nil, err
		}
	}
	return c, nil
}

func systemConfig() string {
	if runtime.GOOS == "windows" {
		return filepath.Join(os.Getenv("ProgramData"), "MIT", "Kerberos5", "krb5.ini")
	}
	return "/etc/krb5.conf"
}

// SetRealm overrides the default realm and replaces that realm's list of KDCs.
func (c *Config) SetRealm(realm string, kdcs []string) {
	c.krb5.LibDefaults.DefaultRealm = realm
	c.ensureRealm(realm).KDC = nil
	for _, kdc := range kdcs {
		c.addKDC(realm, kdc)
	}
}

// DefaultRealm returns the default realm, or "" if none is configured.
func (c *Config) DefaultRealm() string { return c.krb5.LibDefaults.DefaultRealm }

// ensureRealm returns a realm's settings, adding an empty entry if there is none.
func (c *Config) ensureRealm(name string) *config.Realm {
	i := slices.IndexFunc(c.krb5.Realms, func(r config.Realm) bool { return r.Realm == name })
	if i < 0 {
		i = len(c.krb5.Realms)
		c.krb5.Realms = append(c.krb5.Realms, config.Realm{Realm: name})
	}
	return &c.krb5.Realms[i]
}

// addKDC appends a KDC to a realm's list. The address may lack a port, and may start with a network
// as Heimdal allows.
func (c *Config) addKDC(realm, address string) {
	const defaultPort = "88"
	address = strings.TrimPrefix(address, "tcp/")
	address = strings.TrimPrefix(address, "udp/")
	if _, _, err := net.SplitHostPort(address); err != nil {
		address = net.JoinHostPort(strings.Trim(address, "[]"), defaultPort)
	}

	r := c.ensureRealm(realm)
	r.KDC = append(r.KDC, address)
}

// A configReader parses krb5.conf files in MIT Kerberos format. A file has sections of settings,
// which may be nested in braces, and may include other files:
//
//	includedir /etc/krb5.conf.d
//	[libdefaults]
//		default_realm = EXAMPLE.COM
//	[realms]
//		EXAMPLE.COM = {
//			kdc = kdc1.example.com
//		}
//
// The values of kdc and of capaths accumulate. For any other repeated setting, the first value wins.
type configReader struct {
	*Config
	seen map[string]bool // the names of the files, and "SECTION KEY" for the settings, read so far
}

// readFile applies the settings in a file, unless the file has been read before.
func (r configReader) readFile(name string) error {
	if r.seen[name] {
		return nil
	}
	r.seen[name] = true

	text, err := userfile.ReadFile(name)
	if err != nil {
		return fmt.Errorf("cannot read the Kerberos configuration %s: %w", name, err)
	}

	// path holds the section and the key of each open brace, such as ["realms", "EXAMPLE.COM"].
	var path []string
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' || line[0] == ';' {
			continue
		}

		key, value, isAssignment := strings.Cut(line, "=")
		key = strings.TrimSpace(key)
		value = strings.TrimSpace(value)
		switch {
		case line[0] == '[':
			section, _, _ := strings.Cut(line[1:], "]")
			path = []string{section}
		case line[0] == '}' && len(path) > 1:
			path = path[:len(path)-1]
		case !isAssignment:
			if err := r.include(line); err != nil {
				return err
			}
		case value == "" || value[0] == '{': // the brace may be on the next line
			path = append(path, key)
		default:
			// Only the first word counts, without quotes and without the * that marks it as final.
			firstWord := strings.Fields(value)[0]
			r.set(path, key, strings.Trim(firstWord, `"*`))
		}
	}
	return nil
}

// includedName matches the files that includedir reads, such as "site" and "site.conf". It excludes
// hidden files and backups such as "site.conf~".
var includedName = regexp.MustCompile(`^([\w-]+|[^.].*\.conf)$`)

// include follows an include or includedir directive. It ignores any other line.
func (r configReader) include(line string) error {
	directive := strings.Fields(line)[0]
	name := strings.TrimSpace(line[len(directive):])
	switch directive {
	case "include":
		return r.readFile(name)
	case "includedir":
		return r.readDir(name)
	}
	return nil
}

func (r configReader) readDir(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return fmt.Errorf("cannot read the Kerberos configuration: %w", err)
	}

	for _, e := range entries {
		if e.IsDir() || !includedName.MatchString(e.Name()) {
			continue
		}
		if err := r.readFile(filepath.Join(dir, e.Name())); err != nil {
			return err
		}
	}
	return nil
}

// set applies a setting that was found at path. It ignores the settings that kstate doesn't need.
func (r configReader) set(path []string, key, value string) {
	switch len(path) {
	case 1:
		r.setInSection(path[0], key, value)
	case 2:
		r.setInRealm(path[0], path[1], key, value)
	}
}

// setInRealm applies a setting from the braces after a realm's name.
func (r configReader) setInRealm(section, realm, key, value string) {
	switch {
	case section == "realms" && key == "kdc":
		r.addKDC(realm, value)
	case section == "capaths":
		pair := realmPair{client: realm, service: key}
		r.capaths[pair] = append(r.capaths[pair], value)
	}
}

// setInSection applies a setting that is not in braces, unless it has appeared before.
func (r configReader) setInSection(section, key, value string) {
	setting := section + " " + key
	if r.seen[setting] {
		return
	}
	r.seen[setting] = true

	switch section {
	case "libdefaults":
		r.setDefault(key, value)
	case "domain_realm":
		host := strings.ToLower(key)
		r.krb5.DomainRealm[host] = value

		// An entry for example.com also covers .example.com, unless that has its own.
		if domain := "." + host; r.krb5.DomainRealm[domain] == "" {
			r.krb5.DomainRealm[domain] = value
		}
	}
}

// setDefault applies a setting from the libdefaults section.
func (r configReader) setDefault(key, value string) {
	defaults := &r.krb5.LibDefaults
	switch key {
	case "default_realm":
		defaults.DefaultRealm = value
	case "dns_lookup_kdc":
		off := slices.Contains([]string{"false", "no", "n", "off", "0"}, strings.ToLower(value))
		defaults.DNSLookupKDC = !off
	case "udp_preference_limit":
		if n, err := strconv.Atoi(value); err == nil {
			defaults.UDPPreferenceLimit = max(n, 1) // with 1, every message tries TCP first
		}
	case "default_ccache_name":
		r.defaultCache = value
	case "default_keytab_name":
		r.defaultKeytab = value
	}
}
