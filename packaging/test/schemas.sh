#!/usr/bin/env bash
# Checks the Helm chart with helm, and its manifests and the Grafana dashboard against the types that Kubernetes and Grafana publish. The types are
# npm packages: run npm ci first. Needs node, and works in target/schemas.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
tools=$root/target/schemas
chart=$root/packaging/kubernetes/takhin
mkdir -p "$tools"
cd "$tools"

modules=$root/node_modules
[[ -d $modules ]] || { echo 'schemas: run npm ci first' >&2; exit 1; }

if ! command -v helm >/dev/null; then
  echo 'schemas: helm is not installed, so the chart is not checked' >&2
else
  helm lint --strict --quiet "$chart"
  helm template takhin "$chart" | diff --ignore-blank-lines "$root/packaging/kubernetes/takhin.yaml" - ||
    { echo 'packaging/kubernetes/takhin.yaml is stale; regenerate it: helm template takhin packaging/kubernetes/takhin' >&2; exit 1; }
  helm template takhin "$chart" --set replicas=1,initialVoters=1 >/dev/null
  [[ $(helm template takhin "$chart" --set schemaRegistry=true | grep -c '8081') == 3 ]] || { echo 'the chart does not serve the schema registry' >&2; exit 1; }
  [[ $(helm template takhin "$chart" -f - <<<'env: {LARGE: 10485760}') == *'"10485760"'* ]] || { echo 'the chart changes a number' >&2; exit 1; }
  for wrong in replicas=1 replicas=many replica=3 storage.size=100GB fullnameOverride=A_b resources.limit.memory=1Gi 'apply.state.users[0].passwordFile=a'; do
    ! helm template takhin "$chart" --set "$wrong" &>/dev/null || { echo "the chart accepts $wrong" >&2; exit 1; }
  done
fi

# As literals in TypeScript, JSON values are also checked for unknown members.
node --input-type=module - "$root" >check.ts <<'JS'
import fs from 'node:fs';
import {loadAll} from 'js-yaml';
const root = process.argv[2];
const grafana = '../../node_modules/@grafana/schema/dist/types/raw';
console.log(`import type {Dashboard, Panel, RowPanel} from '${grafana}/dashboard/x/types.gen';
import type {Options} from '${grafana}/composable/timeseries/panelcfg/x/types.gen';
type Json<T> = T extends string ? \`\${T}\` : T extends object ? {[K in keyof T]: Json<T[K]>} : T;
type Target = {refId: string, expr: string, legendFormat: string};
type Series = Omit<Panel, 'options' | 'type' | 'targets'> & {type: 'timeseries', options: Json<Options>, targets: Target[]};
export const dashboard: Omit<Dashboard, 'panels'> & {panels: (Series | RowPanel)[]} =
${fs.readFileSync(root + '/packaging/monitoring/takhin-dashboard.json', 'utf8')};`);
for (const [i, manifest] of loadAll(fs.readFileSync(root + '/packaging/kubernetes/takhin.yaml', 'utf8')).entries()) {
  const model = `kubernetes-models/${manifest.apiVersion}/${manifest.kind}`;
  new (await import(model))[manifest.kind](manifest).validate();
  console.log(`import type {I${manifest.kind} as Kind${i}} from '${model}';
export const manifest${i}: Kind${i} = ${JSON.stringify(manifest, null, 1)};`);
}
JS
"$modules/.bin/tsc" --noEmit --strict --skipLibCheck --target es2022 --module esnext --moduleResolution bundler check.ts
echo 'schemas: the manifests and the dashboard are valid'
