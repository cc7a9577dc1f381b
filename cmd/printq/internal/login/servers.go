package login

import (
	"encoding/hex"
	"maps"
	"slices"
	"strings"

	"printq/http/access"
	"printq/internal/connect"
)

// serversFile has, for the hash of each cluster's certificate authority, its servers at the last login, separated by commas.
const serversFile = "servers.json"

// clusterOf returns a text that is the same for all tokens of a cluster, or "" if a token does not name its cluster.
func clusterOf(token string) string {
	if hash, ok := access.AuthorityIn(token); ok {
		return hex.EncodeToString(hash[:])
	}
	return ""
}

// KeepServers stores where a token's cluster is: at the servers that the user has named, and then at the members' addresses.
// Those on loopback count only if the user has named a server on this machine.
func KeepServers(token string, named, members []string) error {
	cluster := clusterOf(token)
	if cluster == "" {
		return nil
	}
	list := slices.Clone(named)
	for _, addr := range members {
		known := slices.ContainsFunc(spellings("://"+addr), func(url string) bool { return slices.Contains(list, url) })
		if addr != "" && !known && (!connect.IsLoopback(addr) || onThisHost(named[0])) {
			list = append(list, "https://"+addr)
		}
	}
	lists, _ := load(serversFile)
	lists[cluster] = strings.Join(list, ",")
	return save(serversFile, lists)
}

// Clusters returns the URLs of the servers of each cluster at which the user is signed in.
func Clusters() (clusters [][]string) {
	kept, _ := read()
	lists, _ := load(serversFile)
	byCluster := map[string][]string{}
	for _, server := range slices.Sorted(maps.Keys(kept)) {
		key := clusterOf(kept[server])
		if key == "" {
			key = kept[server]
		}
		byCluster[key] = append(byCluster[key], server)
	}
	for _, key := range slices.Sorted(maps.Keys(byCluster)) {
		servers := byCluster[key]
		// The first server decides which token is sent. An older program has kept no list.
		if list := strings.Split(lists[key], ","); slices.Contains(servers, list[0]) {
			servers = list
		}
		clusters = append(clusters, servers)
	}
	return clusters
}

// AllOnThisHost reports whether none of the URLs leads to another machine.
func AllOnThisHost(servers []string) bool {
	return !slices.ContainsFunc(servers, func(server string) bool { return !onThisHost(server) })
}
