/** Sells numbered tickets. Remove `next` from the snapshot to see the tests beside it fail. */
export default class Tickets {
  state = { next: 1, owners: {} };
  apply = (buyer) => (this.state.owners[buyer] = this.state.next++);
  query = () => this.state;
  snapshot = () => ({ next: this.state.next, owners: this.state.owners });
  restore = (snapshot) => Object.assign(this.state, snapshot);
}
