// Shared types. scripts/lint.sh generates "holdfast-openapi" from the server's OpenAPI document, so the type check fails when the
// console and the API disagree. The browser never loads this file.
/** @import { components, paths } from 'holdfast-openapi' */

/**
 * The response to a GET request.
 * @template {keyof paths} Path
 * @typedef {paths[Path] extends {get: {responses: {200: {content: {'application/json': infer Body}}}}} ? Body : never} Get
 */

/**
 * @typedef {components['schemas']} Schemas
 * @typedef {Schemas['Transaction']} Transaction
 * @typedef {Schemas['TransactionSummary']} Summary
 * @typedef {Schemas['BranchView']} Branch
 * @typedef {Schemas['OperatorFilter']} Filter
 * @typedef {Get<'/api/v1/transactions/{gid}/attempts'>} Attempts
 * @typedef {Attempts['attempts'][number]} Attempt
 * @typedef {Get<'/api/v1/overview'>} Overview
 * @typedef {Overview['causes'][number]} Cause
 * @typedef {Get<'/api/v1/participants'>['participants'][number]} Participant
 * @typedef {Get<'/api/v1/statistics'>['samples'][number]} Sample
 * @typedef {Get<'/api/v1/nodes'>['nodes'][number]} ClusterNode
 * @typedef {Get<'/api/v1/tenants'>['flowRules'][number]} FlowRule
 * @typedef {Get<'/api/v1/health-report'>['checks'][number]} HealthCheck
 * @typedef {Get<'/api/v1/session'>} Session
 * @typedef {Record<string, string | string[] | number | boolean | undefined>} Query
 */

/**
 * @typedef {object} Page
 * @property {() => unknown} view the content, or undefined until its data has arrived
 * @property {() => string} [title] replaces the page's name in the browser tab
 * @property {() => unknown} [retry] handles the keyboard shortcut
 */

/**
 * @callback OpenPage
 * @param {import('./scope.js').Scope} scope closed when the user leaves the page
 * @param {{id: string, parameters: URLSearchParams}} route
 * @param {() => Overview | undefined} overview shared with the navigation bar
 * @returns {Page}
 */

export {};
